package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.AcknowledgeRequest;
import io.quorate.api.quorate.AcknowledgeResponse;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.SessionId;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.etcd.session.Sessions;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens sessions, and settles and acknowledges their requests. A node keeps no state of a session
/// outside the store, so each request may go to any node.
///
/// A node checks the salt in a session's id before it proposes a command, because a session never
/// changes its salt. Whether the session still exists is decided again when the command is applied.
public final class SessionService {
  public static final MethodTable<SessionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  SessionsGrpc.getSettleMethod(), Scope.GROUP, Effect.CONTROLS_DATA, Right.USER)
              .unary(SessionService::settle),
          ApiMethod.of(SessionsGrpc.getAcknowledgeMethod(), Scope.GROUP, Effect.RENEWS, Right.USER)
              .unary(SessionService::acknowledge));

  private final ServedGroup served;
  private final AnswerBudget answerBudget;

  SessionService(ServedGroup served) {
    this.served = served;
    this.answerBudget = new AnswerBudget(served);
  }

  public AnswerBudget answerBudget() {
    return answerBudget;
  }

  /// Whether the budget for stored answers has room for the outcome of a new transaction across
  /// groups, which this group would store.
  public boolean hasRoom(Caller caller, SessionId.Sequence sequence) {
    return answerBudget.fits(caller, sequence, false);
  }

  /// Builds the command for a request that belongs to a session.
  public static Command command(CommandType type, SessionId.Sequence sequence, Bytes request) {
    return new Command(
        type, sequence.session().number(), sequence.number(), sequence.acknowledged(), request);
  }

  /// Runs `then` if a command of the given session may be proposed in this group.
  ///
  /// @param call gets the failure if the session is refused
  public void admit(SessionId session, Callback<Outcome> call, Runnable then) {
    if (!session.mayBeOf(served.node().members().cluster())) {
      call.onResult(new Outcome.Failed(Failure.FOREIGN_SESSION));
    } else if (session.group() != served.group().number()) {
      call.onResult(new Outcome.Failed(Failure.SESSION_OF_ANOTHER_GROUP));
    } else {
      var salt = saltOf(session);
      if (salt.isPresent()) {
        check(session, salt, call, then);
      } else {
        // The session is unknown here, but this replica may be behind, so it is looked up again
        // after a read barrier.
        served.afterBarrier(call, () -> check(session, saltOf(session), call, then));
      }
    }
  }

  private OptionalLong saltOf(SessionId session) {
    return stored().saltOf(session.number());
  }

  private void check(SessionId session, OptionalLong salt, Callback<Outcome> call, Runnable then) {

    if (salt.isEmpty()) {
      call.onResult(new Outcome.Failed(Failure.SESSION_ENDED));
    } else if (session.origin() != (served.node().members().cluster() ^ salt.getAsLong())) {
      call.onResult(new Outcome.Failed(Failure.FOREIGN_SESSION));
    } else {
      then.run();
    }
  }

  private Sessions stored() {
    return served.store().subject(Sessions.class);
  }

  /// Runs `then` if the caller may use an [admitted][#admit] session. Only the session's own group
  /// can check that.
  ///
  /// @param call gets the failure if the session belongs to another user
  public void requireOwner(Caller caller, long session, Callback<Outcome> call, Runnable then) {
    var user = caller.permit().user();

    if (user != null
        && !user.isRoot()
        && served.store().authorizer().belongsToAnother(session, user.id())) {
      call.onResult(new Outcome.Failed(Failure.PERMISSION_DENIED));
    } else {
      then.run();
    }
  }

  /// Opens a session on a lease.
  ///
  /// @param ttlSeconds the TTL with which the lease is to be granted; 0 if the lease already exists
  public void open(Caller caller, long lease, long ttlSeconds, Rpc.Reply reply) {
    var open = new SessionCommands.Open(lease, newSalt(), ttlSeconds);
    var command = Command.of(SessionCommands.OPEN, SessionCommands.Open.CODEC.encode(open));
    served.propose(caller, command, whenOpened(open, reply));
  }

  /// Opens an admin session.
  ///
  /// @param limit the number of admin sessions that the group keeps
  void openAdmin(Caller caller, long ttlSeconds, int limit, Rpc.Reply reply) {
    var open = new SessionCommands.OpenAdmin(newSalt(), ttlSeconds, limit);
    var command =
        Command.of(SessionCommands.OPEN_ADMIN, SessionCommands.OpenAdmin.CODEC.encode(open));
    served.propose(
        caller, command, whenOpened(new SessionCommands.Open(0, open.salt(), ttlSeconds), reply));
  }

  private long newSalt() {
    return served.node().random().nextLong() >>> (Long.SIZE - SessionId.SALT_BITS);
  }

  private Callback<Outcome> whenOpened(SessionCommands.Open open, Rpc.Reply reply) {
    return ServedGroup.replyTo(reply, outcome -> onOpened(open, outcome, reply));
  }

  private void onOpened(SessionCommands.Open open, Outcome outcome, Rpc.Reply reply) {
    if (!(outcome instanceof Outcome.Done done)) {
      served.answer(outcome, reply);
      return;
    }
    var session =
        new SessionId(
            served.node().members().cluster() ^ open.salt(), served.number(), done.position());
    reply.complete(
        OpenSessionResponse.newBuilder()
            .setHeader(served.header(done.revision()))
            .setSession(session.toString())
            .setLeaseId(open.lease())
            .setTtl(open.ttlSeconds()));
  }

  void settle(Rpc.Metadata metadata, SettleRequest request, Rpc.Reply reply) {
    var sequence =
        sequence(request.getSession(), request.getSequence(), request.getAcknowledged(), reply);
    if (sequence != null) {
      propose(
          metadata.caller(),
          SessionCommands.SETTLE,
          sequence,
          reply,
          outcome -> onSettled(outcome, reply));
    }
  }

  /// Parses the session and the sequence number of a request. Returns null and fails the call if
  /// they are not valid.
  private static SessionId.@Nullable Sequence sequence(
      String session, long number, long acknowledged, Rpc.Reply reply) {
    try {
      return SessionId.Sequence.of(SessionId.parse(session), number, acknowledged);
    } catch (IllegalArgumentException e) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + e.getMessage());
      return null;
    }
  }

  private void onSettled(Outcome outcome, Rpc.Reply reply) {
    if (!(outcome instanceof Outcome.Settled(var answer, _))) {
      served.answer(outcome, reply);
      return;
    }
    boolean tookEffect = answer instanceof Outcome.Done;
    long revision =
        answer instanceof Outcome.Done(long written, _, _) ? written : served.store().revision();
    reply.complete(
        SettleResponse.newBuilder().setHeader(served.header(revision)).setTookEffect(tookEffect));
  }

  private void acknowledge(Rpc.Metadata metadata, AcknowledgeRequest request, Rpc.Reply reply) {
    long upTo = request.getAcknowledged();
    // An acknowledgement has no sequence number of its own, so it is given the lowest valid one:
    // the number after the acknowledged one.
    var sequence = sequence(request.getSession(), upTo + 1, upTo, reply);
    if (sequence != null) {
      propose(
          metadata.caller(),
          SessionCommands.ACKNOWLEDGE,
          sequence,
          reply,
          outcome -> onAcknowledged(outcome, reply));
    }
  }

  private void onAcknowledged(Outcome outcome, Rpc.Reply reply) {
    if (outcome instanceof Outcome.Done(long revision, _, _)) {
      reply.complete(AcknowledgeResponse.newBuilder().setHeader(served.header(revision)));
    } else {
      served.answer(outcome, reply);
    }
  }

  /// Proposes a command that settles or acknowledges. Neither the quota nor an alarm refuses these
  /// commands, because they free space.
  private void propose(
      Caller caller,
      CommandType type,
      SessionId.Sequence sequence,
      Rpc.Reply reply,
      Consumer<Outcome> then) {
    var call = ServedGroup.replyTo(reply, then);
    var command = command(type, sequence, Bytes.EMPTY);
    if (!stored().contains(command.session())
        && served.store().transactions().lockOnNumber(command.session(), command.sequence())
            != null) {
      // The session has ended, but its transaction may still commit. The answer waits for that.
      served.propose(caller, command, call);
      return;
    }
    admit(
        sequence.session(),
        call,
        () -> {
          if (type == SessionCommands.SETTLE) {
            answerBudget.admit(
                caller, sequence, true, call, counted -> served.propose(caller, command, counted));
          } else {
            served.propose(caller, command, call);
          }
        });
  }
}
