package io.quorate.store.etcd.session;

import io.quorate.api.errors.Failure;
import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import java.util.List;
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

  /// The command that opens an admin session. It and the next two need
  /// [io.quorate.base.FeatureLevel#NUMBERED_CHANGES].
  public static final CommandType OPEN_ADMIN =
      SUBJECT
          .ofClients(49, "OpenAdminSession", OpenAdmin.CODEC::decode)
          .answers(Sessions::openAdmin);

  /// The command that ends the admin sessions with the given ids.
  public static final CommandType EXPIRE =
      SUBJECT.ofNodes(50, "ExpireSessions", Expiry.CODEC::decode).runs(Sessions::expire);

  /// The command that only uses up its sequence number, and answers with its request. It stands for
  /// a change that finds nothing to do, so that a delayed copy of that change has no effect.
  public static final CommandType SKIP =
      SUBJECT.ofClients(51, "SkipChange", bytes -> bytes).answers(Sessions::skip);

  /// Opens an admin session.
  ///
  /// @param limit the number of admin sessions that the group keeps
  public record OpenAdmin(long salt, long ttlSeconds, long limit) {
    public static final Codec<OpenAdmin> CODEC =
        Codec.of(
            (open, out) -> {
              out.u64(open.salt);
              out.varint(open.ttlSeconds);
              out.varint(open.limit);
            },
            in -> new OpenAdmin(in.u64(), in.count(), in.count()));
  }

  public record Expiry(List<Long> sessions) {
    public static final Codec<Expiry> CODEC =
        Codec.of(
            (expiry, out) -> out.list(expiry.sessions, (id, to) -> to.u64(id)),
            in -> new Expiry(in.list(Long.BYTES, WireReader::u64)));
  }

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
