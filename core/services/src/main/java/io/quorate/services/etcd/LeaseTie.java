package io.quorate.services.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.TieLeaseRequest;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.StreamRpc;
import java.util.function.LongConsumer;

/// One call of `Sessions/TieLease`. Its lease is revoked when the client has gone.
final class LeaseTie implements StreamRpc.Requests {
  /// A client that has only lost its connection tells its holders meanwhile.
  private static final long GRACE_NANOS = 200_000_000;

  private final ServedGroup served;
  private final StreamRpc.Responses responses;
  private final LongConsumer revocation;

  /// 0 until the request has come.
  private long lease;

  LeaseTie(ServedGroup served, StreamRpc.Responses responses, LongConsumer revocation) {
    this.served = served;
    this.responses = responses;
    this.revocation = revocation;
    responses.requestNext();
  }

  @Override
  public void onRequest(Bytes request) {
    try {
      lease = TieLeaseRequest.parseFrom(request.asByteBuffer()).getLeaseId();
      responses.send(served.response(served.store().revision(), Bytes.EMPTY));
    } catch (InvalidProtocolBufferException e) {
      responses.fail(Failure.MALFORMED_REQUEST);
    }
  }

  @Override
  public void onCancel() {
    if (lease != 0) {
      served.node().after(GRACE_NANOS, () -> revocation.accept(lease));
    }
  }

  /// The client may still trust its lease, so the lease has to expire.
  @Override
  public void onInterrupted() {}

  @Override
  public void onEnd() {}

  @Override
  public void onReady() {}
}
