package io.quorate.coordinator.etcd;

import io.quorate.common.model.MemberName;

/** Asks one member about what an observation leaves out. All methods block, and change nothing. */
public interface MemberInspector {
  /** The newest revision that the member has applied. */
  EtcdResult<Long> revision(EtcdAccess access, MemberName member);

  /**
   * The member reads its whole database for this.
   *
   * @param revision 0 for the newest one
   */
  EtcdResult<Hash> hash(EtcdAccess access, MemberName member, long revision);

  EtcdResult<EtcdMetrics> metrics(EtcdAccess access, MemberName member);

  /** Covers all changes after {@code compacted}, up to {@code revision}. */
  record Hash(long revision, long compacted, long value) {}
}
