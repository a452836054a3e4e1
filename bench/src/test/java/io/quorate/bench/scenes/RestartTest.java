package io.quorate.bench.scenes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.bench.load.Dataset;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class RestartTest {
  @Test
  void aNodeThatIsStillDownIsAskedAgain() {
    assertThat(answersAfter(Status.UNAVAILABLE)).isFalse();
    assertThat(answersAfter(Status.UNKNOWN.withCause(new ClosedChannelException()))).isFalse();
  }

  @Test
  void anErrorOfTheNodeEndsTheMeasurement() {
    assertThatThrownBy(() -> answersAfter(Status.UNKNOWN.withDescription("broken")))
        .hasMessageContaining("broken");
  }

  private static boolean answersAfter(Status failure) {
    var channel =
        new Channel() {
          @Override
          public <Q, A> ClientCall<Q, A> newCall(
              MethodDescriptor<Q, A> method, CallOptions options) {
            throw failure.asRuntimeException();
          }

          @Override
          public String authority() {
            return "node";
          }
        };
    return Restart.answers(channel, new Dataset(10, 10).get());
  }
}
