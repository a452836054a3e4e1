package io.quorate.services.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.lease.Lessor;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One stream of keep-alives. Responses have the order of their requests, and the first failure
/// ends the stream (etcd-160, 161, 163, 164).
///
/// A client may renew all of its leases over one stream, so several renewals may be in flight.
final class KeepAliveStream implements StreamRpc.Requests {
  /// Maximum number of renewals in flight.
  private static final int MAX_IN_FLIGHT = 128;

  private final class Renewal implements Callback<LeaseState> {
    private final long lease;

    /// The store's revision before the lease was renewed (etcd-4).
    private final long revision = served.store().revision();

    private @Nullable LeaseState state;

    Renewal(long lease) {
      this.lease = lease;
    }

    void ask() {
      var authority = caller.permit().authority(served.group().number(), true);
      if (authority.isTooLarge()) {
        fail(RpcError.of(Failure.TOO_MANY_WRITABLE_RANGES));
      } else {
        served.group().askLessor(true, lease, Lessor.encoded(authority), this);
      }
    }

    @Override
    public void onResult(LeaseState now) {
      var refusal = now.refusal();
      if (refusal == null) {
        state = now;
        sendAnswered();
      } else if (refusal == LeaseState.Refusal.POLICY_CHANGED && !over) {
        caller.checkAgain(this::ask, KeepAliveStream.this::fail);
      } else {
        fail(RpcError.of(Failure.PERMISSION_DENIED));
      }
    }

    @Override
    public void onFailure(CallFailure why) {
      fail(LeaseService.errorOf(why));
    }

    Bytes response(LeaseState now) {
      var response =
          LeaseKeepAliveResponse.newBuilder()
              .setHeader(served.header(revision))
              .setID(lease)
              .setTTL(now.ttlSeconds())
              .build();
      return Bytes.of(response.toByteArray());
    }
  }

  private final ServedGroup served;
  private final Caller caller;
  private final LeaderlessStreams leaderless;
  private final StreamRpc.Responses responses;
  private final ArrayDeque<Renewal> underWay = new ArrayDeque<>();

  /// Whether the stream has asked the client for another request.
  private boolean asked;

  private boolean ended;
  private boolean over;

  KeepAliveStream(
      ServedGroup served,
      Caller caller,
      LeaderlessStreams leaderless,
      StreamRpc.Responses responses) {
    this.served = served;
    this.caller = caller;
    this.leaderless = leaderless;
    this.responses = responses;
    askForMore();
  }

  private void askForMore() {
    if (!asked && !ended && !over && underWay.size() < MAX_IN_FLIGHT && responses.isReady()) {
      asked = true;
      responses.requestNext();
    }
  }

  @Override
  public void onRequest(Bytes bytes) {
    asked = false;
    long lease;
    try {
      lease = LeaseKeepAliveRequest.parseFrom(bytes.asByteBuffer()).getID();
    } catch (InvalidProtocolBufferException e) {
      fail(RpcError.of(Failure.MALFORMED_REQUEST));
      return;
    }
    var renewal = new Renewal(lease);
    underWay.addLast(renewal);
    renewal.ask();
    askForMore();
  }

  private void sendAnswered() {
    while (!over && !underWay.isEmpty()) {
      var first = underWay.getFirst();
      if (first.state == null) {
        break;
      }
      underWay.removeFirst();
      responses.send(first.response(first.state));
    }
    endIfAnswered();
    askForMore();
  }

  private void endIfAnswered() {
    if (ended && !over && underWay.isEmpty()) {
      close();
      responses.complete();
    }
  }

  private void fail(RpcError why) {
    if (!over) {
      close();
      responses.fail(why);
    }
  }

  private void close() {
    over = true;
    underWay.clear();
    leaderless.remove(responses);
  }

  @Override
  public void onEnd() {
    ended = true;
    endIfAnswered();
  }

  @Override
  public void onCancel() {
    close();
  }

  @Override
  public void onReady() {
    askForMore();
  }
}
