package io.quorate.store.etcd.session;

import io.quorate.api.errors.Failure;
import io.quorate.base.Codec;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import java.util.Set;

/// The commands about sessions. Any command may carry a session and sequence numbers, and
/// [Sessions#apply] handles those.
public final class SessionCommands {
  public static final Subject<Sessions> SUBJECT = new Subject<>(Sessions.class, Sessions::new);

  public static final CommandType OPEN =
      SUBJECT
          .ofClients(10, "OpenSession", Open.CODEC::decode)
          .withKeys(Open.class)
          .answers(Sessions::open);

  /// The command that settles a sequence number of a session: if the command with that number has
  /// not taken effect yet, it never will.
  public static final CommandType SETTLE = withoutRequest(11, "Settle");

  /// The command that only acknowledges answers of a session, and changes nothing else.
  public static final CommandType ACKNOWLEDGE = withoutRequest(12, "Acknowledge");

  /// Opens a session that ends with a lease. Below feature level 26, the salt and the TTL are
  /// ignored.
  ///
  /// @param salt the random part of the session's id for clients
  /// @param ttlSeconds the TTL with which the command grants the lease; 0 if the lease exists
  public record Open(long lease, long salt, long ttlSeconds) implements Action.Naming {
    public static final Codec<Open> CODEC =
        Codec.of(
            (open, out) -> {
              out.u64(open.lease);
              out.u64(open.salt);
              out.varint(open.ttlSeconds);
            },
            in -> {
              long lease = in.u64();
              return in.remaining() == 0
                  ? new Open(lease, 0, 0)
                  : new Open(lease, in.u64(), in.count());
            });

    @Override
    public void declareLeases(Set<Long> leases) {
      leases.add(lease);
    }
  }

  private SessionCommands() {}

  /// Declares a command that carries only a session and sequence numbers, and no request. Its
  /// handler always fails, because the handler is reached only if the command names no session.
  private static CommandType withoutRequest(int number, String label) {
    return SUBJECT
        .ofClients(number, label, bytes -> bytes)
        .changes((_, _) -> Failure.SESSION_ENDED);
  }
}
