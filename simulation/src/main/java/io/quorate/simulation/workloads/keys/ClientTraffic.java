package io.quorate.simulation.workloads.keys;

import com.google.protobuf.ByteString;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.client.core.Loop;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.world.Timeline;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Records what the messages of one client show about its leases and revisions, so that the checks
/// need not rely on the client's own state.
final class ClientTraffic implements ClientNetwork.Tap {

  /// The last grant or renewal of a lease that was answered: the true time at which it was sent,
  /// and its TTL.
  private record Renewal(long sent, long ttl) {}

  private final Timeline timeline;
  private final KvHistory others;
  private final Map<Long, Renewal> renewals = new TreeMap<>();
  private long lastRevision;

  /// Creates the observer of one client.
  ///
  /// @param others the history of the other clients, which must allow for the writes of this client
  ClientTraffic(Timeline timeline, KvHistory others) {
    this.timeline = timeline;
    this.others = others;
  }

  /// Returns the time since the last answered renewal of a lease was sent, as a fraction of the
  /// lease's TTL.
  double ageOf(long lease) {
    var last = Objects.requireNonNull(renewals.get(lease));
    return (double) (timeline.now() - last.sent) / last.ttl;
  }

  /// Returns the revision of the last response that the client has handled, counting only the kinds
  /// of responses that can show its place in a lock's queue.
  long lastRevision() {
    return lastRevision;
  }

  @Override
  public void onRequest(Object request, Rpc.Metadata metadata) {
    switch (request) {
      case EnterRequest enter -> mayBeWritten(enter.getKey(), enter.getLease());
      case PutRequest put -> mayBeWritten(put.getKey(), put.getLease());
      case TxnRequest txn -> txn.getSuccessList().forEach(each -> onRequest(each, metadata));
      case RequestOp operation when operation.hasRequestPut() ->
          onRequest(operation.getRequestPut(), metadata);
      case RequestOp operation -> onRequest(operation.getRequestTxn(), metadata);
      default -> {}
    }
  }

  /// Tells the other clients' history that this key may be written. A key with a lease counts as
  /// two writes, because it is also deleted.
  private void mayBeWritten(ByteString key, long lease) {
    others.mayBeWritten(key.toStringUtf8(), lease == 0 ? 1 : 2, timeline.now());
  }

  @Override
  public void beforeClose(Object lastResponse) {
    switch (lastResponse) {
      case PlaceResponse place -> lastRevision = place.getHeader().getRevision();
      case TxnResponse txn -> lastRevision = txn.getHeader().getRevision();
      default -> {}
    }
  }

  @Override
  public void onResponse(Object response, long sent, Runnable delivery) {
    if (response instanceof LeaseGrantResponse grant) {
      renewals.put(grant.getID(), new Renewal(sent, grant.getTTL() * Loop.SECOND));
    }
    delivery.run();
    // The renewal is recorded only after the delivery, because the client may find that this answer
    // is too late, and report its lease as lost.
    if (response instanceof LeaseKeepAliveResponse renewal && renewal.getTTL() > 0) {
      renewals.put(renewal.getID(), new Renewal(sent, renewal.getTTL() * Loop.SECOND));
    }
  }
}
