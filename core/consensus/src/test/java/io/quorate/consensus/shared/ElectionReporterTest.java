package io.quorate.consensus.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.ReplicaId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionReporterTest {
  private static final ReplicaId N1 = new ReplicaId(1, 1);
  private static final ReplicaId N2 = new ReplicaId(2, 1);

  private final List<ElectionEvent> reported = new ArrayList<>();
  private final ElectionReporter reporter = new ElectionReporter(Leadership.NONE);

  private final Effects out =
      (Effects)
          Proxy.newProxyInstance(
              Effects.class.getClassLoader(),
              new Class<?>[] {Effects.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("report")) {
                  reported.add((ElectionEvent) arguments[0]);
                }
                return null;
              });

  @Test
  void reportsARefusedCandidateOncePerTerm() {
    reporter.refused(N1, 7, Reason.LOG_BEHIND.cause(), out);
    reporter.refused(N1, 7, Reason.LOG_BEHIND.cause(), out);
    reporter.refused(N1, 6, Reason.TERM_OVER.cause(), out);
    reporter.refused(N2, 7, Reason.LOG_BEHIND.cause(), out);
    reporter.refused(N1, 8, Reason.VOTED.cause(N2), out);

    assertThat(reported)
        .containsExactly(
            new ElectionEvent.VoteRefused(N1, 7, Reason.LOG_BEHIND.cause()),
            new ElectionEvent.VoteRefused(N2, 7, Reason.LOG_BEHIND.cause()),
            new ElectionEvent.VoteRefused(N1, 8, Reason.VOTED.cause(N2)));
  }

  @Test
  void reportsALeadershipOnlyWhenItHasChanged() {
    reporter.report(new Leadership(N1, 7), out);
    reporter.report(new Leadership(N1, 7), out);

    assertThat(reported).hasSize(1);
  }
}
