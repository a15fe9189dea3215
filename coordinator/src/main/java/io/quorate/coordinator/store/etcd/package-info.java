/** The store in etcd, and the election of the one coordinator that may write to it. */
@NullMarked
package io.quorate.coordinator.store.etcd;

import org.jspecify.annotations.NullMarked;
