package io.quorate.coordinator.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Lets a test decide whether and when each call reaches etcd, and whether its answer comes back.
 */
public class InterceptedKeys implements EtcdKeys {
  private final EtcdKeys etcd;

  public InterceptedKeys(EtcdKeys etcd) {
    this.etcd = etcd;
  }

  public interface Request<T> {
    T send() throws Failed;
  }

  protected <T> T carry(Request<T> request) throws Failed {
    return request.send();
  }

  @Override
  public Page read(Range range) throws Failed {
    return carry(() -> etcd.read(range));
  }

  @Override
  public OptionalLong write(Map<String, Long> expected, List<Mutation> mutations) throws Failed {
    return carry(() -> etcd.write(expected, mutations));
  }

  @Override
  public long grant(Duration length) throws Failed {
    return carry(() -> etcd.grant(length));
  }

  @Override
  public boolean renew(long lease) throws Failed {
    return carry(() -> etcd.renew(lease));
  }

  @Override
  public void revoke(long lease) throws Failed {
    carry(
        () -> {
          etcd.revoke(lease);
          return true;
        });
  }

  @Override
  public EtcdKeys within(Duration deadline) {
    return this;
  }
}
