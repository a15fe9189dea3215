package io.quorate.coordinator.etcd.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.rpc.Compare;
import io.quorate.coordinator.etcd.rpc.KeyValue;
import io.quorate.coordinator.etcd.rpc.LeaseGrantRequest;
import io.quorate.coordinator.etcd.rpc.LeaseRequest;
import io.quorate.coordinator.etcd.rpc.LeaseResponse;
import io.quorate.coordinator.etcd.rpc.RangeRequest;
import io.quorate.coordinator.etcd.rpc.RangeResponse;
import io.quorate.coordinator.etcd.rpc.RequestOp;
import io.quorate.coordinator.etcd.rpc.TxnRequest;
import io.quorate.coordinator.etcd.rpc.TxnResponse;
import io.vertx.grpc.common.ServiceMethod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Converts the calls of {@link EtcdKeys} to etcd's messages. */
record LiveKeys(StoreConnection connection, Duration deadline) implements EtcdKeys {
  private static final ServiceMethod<TxnResponse, TxnRequest> TXN =
      MemberConnection.method("KV", "Txn", TxnResponse.getDefaultInstance());
  private static final ServiceMethod<LeaseResponse, LeaseGrantRequest> GRANT =
      MemberConnection.method("Lease", "LeaseGrant", LeaseResponse.getDefaultInstance());
  private static final ServiceMethod<LeaseResponse, LeaseRequest> RENEW =
      MemberConnection.method("Lease", "LeaseKeepAlive", LeaseResponse.getDefaultInstance());
  private static final ServiceMethod<LeaseResponse, LeaseRequest> REVOKE =
      MemberConnection.method("Lease", "LeaseRevoke", LeaseResponse.getDefaultInstance());

  @Override
  public Page read(Range range) throws Failed {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(bytes(range.from()))
            .setRangeEnd(bytes(range.before()))
            .setLimit(range.limit())
            .setCountOnly(range.limit() == 0)
            .setRevision(range.revision())
            .setSortOrder(
                range.backwards() ? RangeRequest.SortOrder.DESCEND : RangeRequest.SortOrder.NONE)
            .build();
    RangeResponse response = connection.call(MemberConnection.RANGE, request, deadline);
    return new Page(
        response.getKvsList().stream().map(LiveKeys::entry).toList(),
        response.getCount(),
        response.getHeader().getRevision());
  }

  private static Entry entry(KeyValue found) {
    return new Entry(
        found.getKey().toString(ISO_8859_1),
        found.getValue().toString(ISO_8859_1),
        found.getModRevision(),
        found.getLease());
  }

  /**
   * With this encoding, a key that somebody else has written keeps its bytes, whatever they are.
   */
  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }

  @Override
  public OptionalLong write(Map<String, Long> expected, List<Mutation> mutations) throws Failed {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    expected.forEach(
        (key, revision) ->
            request
                .addCompareBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(bytes(key))
                .setModRevision(revision));
    for (Mutation mutation : mutations) {
      RequestOp.Builder operation = request.addSuccessBuilder();
      switch (mutation) {
        case Put(String key, String value, long lease) ->
            operation
                .getRequestPutBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(lease);
        case Delete(String from, String before) ->
            operation.getRequestDeleteRangeBuilder().setKey(bytes(from)).setRangeEnd(bytes(before));
      }
    }
    TxnResponse response = connection.call(TXN, request.build(), deadline);
    return response.getSucceeded()
        ? OptionalLong.of(response.getHeader().getRevision())
        : OptionalLong.empty();
  }

  @Override
  public long grant(Duration length) throws Failed {
    return connection
        .call(GRANT, LeaseGrantRequest.newBuilder().setTTL(length.toSeconds()).build(), deadline)
        .getID();
  }

  @Override
  public boolean renew(long lease) throws Failed {
    return connection.call(RENEW, LeaseRequest.newBuilder().setID(lease).build(), deadline).getTTL()
        > 0;
  }

  @Override
  public void revoke(long lease) throws Failed {
    connection.call(REVOKE, LeaseRequest.newBuilder().setID(lease).build(), deadline);
  }

  @Override
  public EtcdKeys within(Duration other) {
    return new LiveKeys(connection, other);
  }
}
