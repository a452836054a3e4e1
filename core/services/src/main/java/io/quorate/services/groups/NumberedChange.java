package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.session.Sessions;
import org.jspecify.annotations.Nullable;

/// A call that changes users, roles, groups or members. With a number in an admin session of
/// `default`, the change takes effect once, and never after that number is settled.
///
/// @param sequence null for a plain change
public record NumberedChange(Caller caller, SessionId.@Nullable Sequence sequence) {
  /// A change that the node makes on its own behalf.
  public static final NumberedChange OF_NODE = new NumberedChange(Caller.NODE, null);

  public static NumberedChange of(Rpc.Metadata metadata) {
    return new NumberedChange(metadata.caller(), metadata.sequence());
  }

  /// Runs `first` unless the change is settled already. A service must ask this before its own
  /// checks, because they would refuse the repetition of a change that has taken effect.
  ///
  /// @param earlier takes the outcome of a settled change, or the reason why its session is refused
  public void begin(ServedGroup ofDefault, Callback<Outcome> earlier, Runnable first) {
    if (sequence == null) {
      first.run();
      return;
    }
    var place = sequence;
    long session = place.session().number();
    Runnable lookUp =
        () -> {
          var stored = ofDefault.store().subject(Sessions.class);
          var outcome = stored.earlierOutcome(session, place.number());
          if (outcome != null) {
            unwrapping(earlier).onResult(outcome);
          } else if (stored.adminTtls().containsKey(session)) {
            first.run();
          } else {
            earlier.onResult(new Outcome.Failed(Failure.NOT_AN_ADMIN_SESSION));
          }
        };
    var sessions = ofDefault.sessions();
    ofDefault.afterBarrier(
        earlier,
        () ->
            sessions.admit(
                place.session(),
                earlier,
                () -> sessions.requireOwner(caller, session, earlier, lookUp)));
  }

  /// Gives the command that makes the change its place in the session.
  public Command number(Command command) {
    return sequence == null
        ? command
        : SessionService.command(command.type(), sequence, command.request());
  }

  /// The session and the number of the change; both 0 for a plain change.
  public TransactionId id() {
    return sequence == null
        ? new TransactionId(Node.DEFAULT_GROUP, 0, 0)
        : new TransactionId(Node.DEFAULT_GROUP, sequence.session().number(), sequence.number());
  }

  /// Returns a callback that passes on the answer inside an [Outcome.Settled], so that a service
  /// treats numbered and plain changes alike.
  public static Callback<Outcome> unwrapping(Callback<Outcome> call) {
    return Callback.of(outcome -> call.onResult(answerIn(outcome)), call::onFailure);
  }

  private static Outcome answerIn(Outcome outcome) {
    if (outcome instanceof Outcome.Settled(var answer, boolean isCut)) {
      return isCut ? new Outcome.Failed(Failure.WRITTEN_BUT_RESPONSE_TOO_LARGE) : answer;
    }
    return outcome;
  }
}
