package io.quorate.move.calls;

import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleAdminRequest;
import io.quorate.move.ports.MoveException;
import org.jspecify.annotations.Nullable;

/// Changes the users, roles and groups of Quorate in an admin session. A change that a slow node
/// still holds can then not undo a later step of the move.
final class Changes {
  /// The TTL of a session. It is much longer than one change is retried.
  private static final long TTL_SECONDS = 120;

  private final Members members;
  private @Nullable String session;
  private long number;

  Changes(Members members) {
    this.members = members;
  }

  /// Makes a change. If the session has ended, as `auth enable` causes, the change is repeated in a
  /// new one. An earlier attempt may then have taken effect, but none can still do so.
  <Q> void make(MethodDescriptor<Q, ?> method, Q request) {
    try {
      attempt(method, request);
    } catch (MoveException e) {
      if (!e.is(Failure.SESSION_ENDED)) {
        throw e;
      }
      session = null;
      attempt(method, request);
    }
  }

  private <Q> void attempt(MethodDescriptor<Q, ?> method, Q request) {
    if (session == null) {
      var open = OpenAdminSessionRequest.newBuilder().setTtl(TTL_SECONDS).build();
      session = members.call(SessionsGrpc.getOpenAdminMethod(), open).getSession();
    }
    var settle = SettleAdminRequest.newBuilder();
    settle.getChangeBuilder().setSession(session).setSequence(++number);
    var sequence = session + "/" + number;
    try {
      var _ = members.atOne(member -> member.numbered(sequence).call(method, request));
    } catch (MoveException e) {
      if (!e.is(Failure.SESSION_ENDED)) {
        var _ = members.call(SessionsGrpc.getSettleAdminMethod(), settle.build());
      }
      throw e;
    }
  }
}
