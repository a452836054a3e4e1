package io.quorate.cli.admin.move;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ConnectTimeoutException;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.cli.options.Access;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A URL at which the clients of etcd call it.
final class OldAddress implements AutoCloseable {
  /// Who answers there.
  enum Holder {
    /// Connections are refused.
    NOBODY,
    /// The etcd of the move, or a server that hides its cluster id and is not Quorate.
    ETCD,
    QUORATE,
    ANOTHER_CLUSTER,
    /// There is no answer. A frozen or cut-off etcd may still serve some clients, or return.
    UNKNOWN
  }

  private final Connection connection;
  private final long etcd;
  private final long quorate;
  private final CompletableFuture<Void> streamEnd = new CompletableFuture<>();
  private boolean holdsStream;
  private long etcdRevision;
  private String trouble = "";

  /// @param access that of etcd
  OldAddress(String url, Access access, Target target) {
    this.connection = new Connection(url, access, Map.of());
    this.etcd = target.state().source().cluster();
    this.quorate = target.cluster();
  }

  String url() {
    return connection.url();
  }

  /// Why the last [#probe] has got no answer.
  String trouble() {
    return trouble;
  }

  /// The newest revision that etcd has told a [#probe]; 0 if it has told none.
  long etcdRevision() {
    return etcdRevision;
  }

  /// Needs no login, because an error of Quorate has a name, and one of etcd has not.
  Holder probe() {
    try {
      var header =
          ClientCalls.blockingUnaryCall(
                  connection.forCalls(),
                  MaintenanceGrpc.getStatusMethod(),
                  connection.inTime(),
                  StatusRequest.getDefaultInstance())
              .getHeader();
      if (header.getClusterId() == etcd) {
        etcdRevision = Math.max(etcdRevision, header.getRevision());
        return Holder.ETCD;
      }
      return header.getClusterId() == quorate ? Holder.QUORATE : Holder.ANOTHER_CLUSTER;
    } catch (StatusRuntimeException e) {
      var failure = connection.failure(e);
      var cause = Connection.rootOf(e);
      trouble = String.valueOf(failure.getMessage());
      if (Connection.nameOfError(e) != null) {
        return Holder.QUORATE;
      } else if (cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)) {
        return Holder.NOBODY;
      }
      return failure.isTransient() ? Holder.UNKNOWN : Holder.ETCD;
    } catch (MoveException e) {
      trouble = String.valueOf(e.getMessage());
      return Holder.UNKNOWN;
    }
  }

  /// Opens a stream at etcd. An etcd that shuts down closes its port first, and serves its open
  /// streams for some more seconds.
  void holdStream() {
    if (probe() == Holder.ETCD) {
      holdsStream = true;
      connection
          .forCalls()
          .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
          .start(
              new ClientCall.Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  streamEnd.complete(null);
                }
              },
              new Metadata());
    }
  }

  /// Whether etcd can serve nothing here any more.
  boolean isLeft() {
    if (holdsStream && !streamEnd.isDone()) {
      trouble = url() + ": etcd still has open connections";
      return false;
    }
    var holder = probe();
    if (holder == Holder.ETCD) {
      trouble = url() + ": etcd still answers";
    }
    return holder != Holder.ETCD && holder != Holder.UNKNOWN;
  }

  @Override
  public void close() {
    connection.close();
  }
}
