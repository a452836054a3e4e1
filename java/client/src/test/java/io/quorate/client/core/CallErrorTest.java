package io.quorate.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.client.core.CallError.Effect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallErrorTest {
  private static Status statusOf(Failure failure, String text) {
    return Status.fromCodeValue(failure.code().number()).withDescription(text);
  }

  @Test
  void nameDecidesWhateverTheTextSays() {
    for (var failure : Failure.values()) {
      var error = CallError.of(statusOf(failure, Failure.TOO_MANY_REQUESTS.text()), failure.name());
      var effect =
          switch (failure) {
            case WRITTEN_BUT_RESPONSE_TOO_LARGE, TOO_MUCH_UNREAD, RECOVERED_EARLIER ->
                Effect.APPLIED;
            case SESSION_ENDED,
                ACKNOWLEDGED,
                REPLICA_MOVED,
                NO_LEADER,
                NO_LEADER_IN_TIME,
                TIMED_OUT,
                TIMED_OUT_AT_LEADER_CHANGE,
                TIMED_OUT_DISCONNECTED,
                STOPPED,
                TRANSFER_TIMED_OUT,
                EVICTED,
                TOO_MANY_WAITING_READS,
                GROUP_JUST_STARTED,
                SNAPSHOT_STALLED,
                UNFINISHED,
                REVISION_NOT_REACHED,
                DEFRAGMENTATION_FAILED,
                NO_ANSWER ->
                Effect.UNKNOWN;
            default -> Effect.NONE;
          };
      boolean isTransient =
          switch (failure) {
            case TOO_MANY_REQUESTS,
                TOO_MANY_ANSWERS,
                TOO_MANY_TRANSACTIONS,
                TOO_MANY_WATCHES,
                NO_LEADER_IN_TIME,
                TRANSFER_TIMED_OUT,
                SNAPSHOT_STALLED,
                DEFRAGMENTATION_FAILED,
                LOGIN_TIMED_OUT,
                NO_ANSWER ->
                true;
            case UNHEALTHY -> false;
            default -> error.is(Status.Code.UNAVAILABLE);
          };
      assertThat(error).isEqualTo(new CallError(error.status(), failure, effect, isTransient, ""));
    }
  }

  @Test
  void textDecidesAlikeWithoutAName() {
    for (var failure : Failure.values()) {
      for (var text : new String[] {failure.text(), failure.text() + ": n2 is down"}) {
        var status = statusOf(failure, text);
        assertThat(CallError.of(status)).isEqualTo(CallError.of(status, failure.name()));
      }
    }
  }

  /// If an error arrives without Quorate's name for it, as etcd's errors do, the client classifies
  /// it by its text.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "RESOURCE_EXHAUSTED | NONE | true | etcdserver: too many requests",
        "UNKNOWN | NONE | true | etcdserver: too many requests",
        "UNKNOWN | NONE | false | auth: invalid auth token",
        "UNKNOWN | UNKNOWN | true | etcdserver: requested lease not found",
        "UNKNOWN | UNKNOWN | true | etcdserver: request timed out, leader transfer took too long",
        "UNAVAILABLE | NONE | true | etcdserver: this node is out of service: it was removed",
        "UNAVAILABLE | NONE | true | etcdserver: rpc not supported for learner"
      })
  void classifiesTheTextsOfOtherServers(
      Status.Code code, Effect effect, boolean isTransient, String text) {
    var error = CallError.of(code.toStatus().withDescription(text));
    assertThat(error.effect()).isEqualTo(effect);
    assertThat(error.isTransient()).isEqualTo(isTransient);
  }

  @Test
  void unknownNameLeavesItToTheCode() {
    var error = CallError.of(statusOf(Failure.LOCKED, Failure.LOCKED.text()), "OF_A_LATER_VERSION");
    assertThat(error.reason()).isNull();
    assertThat(error.effect()).isEqualTo(Effect.UNKNOWN);
  }
}
