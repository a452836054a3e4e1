package io.quorate.move.checks;

import io.quorate.api.StatusResponse;
import io.quorate.move.calls.MemberClient;
import io.quorate.move.calls.Target;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import org.jspecify.annotations.Nullable;

/// A URL at which clients call etcd before the cut-over.
public final class OldAddress implements AutoCloseable {
  /// The kind of server that answers at an old address of etcd.
  public enum Holder {
    /// No server listens at the address: connections are refused.
    NOBODY,
    /// A member of the etcd cluster that is being moved.
    ETCD,
    QUORATE,
    ANOTHER_CLUSTER,
    /// No server has identified itself. A frozen or cut-off etcd may still serve some clients, or
    /// return.
    UNKNOWN
  }

  private final MemberClient connection;
  private final Target target;
  private Link.@Nullable Responses<?> stream;
  private Holder holder = Holder.UNKNOWN;
  private StatusResponse status = StatusResponse.getDefaultInstance();
  private String lastError = "";

  OldAddress(Url url, Migration migration) {
    this.connection = migration.etcd().members().side().connect(url);
    this.target = migration.target();
  }

  public Url url() {
    return connection.url();
  }

  public MemberClient connection() {
    return connection;
  }

  /// The status that etcd returned to the last [#probe] that reached it.
  public StatusResponse status() {
    return status;
  }

  /// What the last [#probe] or [#hasStopped] has found, for a message.
  public String lastError() {
    return lastError;
  }

  /// Finds out who answers at the URL. If it is etcd, this also keeps a stream open there to see
  /// when etcd has really stopped: an etcd that shuts down closes its port first, and serves its
  /// open streams for some more seconds. The stream also stays connected to etcd if the address
  /// moves to Quorate.
  public Holder probe() {
    try {
      var answer = connection.status();
      long cluster = answer.getHeader().getClusterId();
      if (cluster == target.state().source().cluster()) {
        status = answer;
        holder = Holder.ETCD;
        lastError = url() + ": etcd still answers";
        if (stream == null || stream.hasEnded()) {
          stream = connection.openIdleStream();
        }
      } else {
        holder = cluster == target.cluster() ? Holder.QUORATE : Holder.ANOTHER_CLUSTER;
        lastError = url() + ": another cluster answers";
      }
    } catch (MoveException e) {
      lastError = e.getMessage();
      holder =
          switch (e.sign()) {
            case QUORATE -> Holder.QUORATE;
            case REFUSED -> Holder.NOBODY;
            case ANSWER, NONE -> Holder.UNKNOWN;
          };
    }
    return holder;
  }

  /// Whether etcd can no longer serve anything at this address, as of the last [#probe].
  public boolean hasStopped() {
    if (stream != null && !stream.hasEnded()) {
      lastError = url() + ": etcd still has open connections";
      return false;
    }
    return holder != Holder.ETCD && holder != Holder.UNKNOWN;
  }

  @Override
  public void close() {
    connection.close();
  }
}
