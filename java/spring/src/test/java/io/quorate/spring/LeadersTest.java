package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;

/// The contracts of `Candidate`, `Context` and the leader events.
@Tag("slow")
class LeadersTest extends Applications {
  private static final KeyRange CANDIDATES = KeyRange.prefix("quorate/election/");
  private static final List<String> HEARD = new CopyOnWriteArrayList<>();
  private static final List<Context> TERMS = new CopyOnWriteArrayList<>();

  static class Listener {
    private final String name;

    Listener(@Value("${name}") String name) {
      this.name = name;
    }

    @EventListener
    void on(AbstractLeaderEvent event) {
      boolean isGranted = event instanceof OnGrantedEvent;
      if (isGranted) {
        TERMS.add(event.getContext());
      }
      HEARD.add(name + (isGranted ? " gets " : " loses ") + event.getRole());
    }
  }

  @BeforeEach
  void forget() {
    HEARD.clear();
    TERMS.clear();
  }

  private static void awaitHeard(String... events) {
    soon().untilAsserted(() -> assertThat(HEARD).containsExactly(events));
    HEARD.clear();
  }

  private void awaitCandidates(int count) {
    soon().until(() -> other.get(Query.of(CANDIDATES)).count() == count);
  }

  @Test
  void leaderIsRevokedBeforeTheNextIsGranted() {
    var a = start(Listener.class, "name=a", "quorate.leader-roles=mail");
    awaitHeard("a gets mail");
    var b = start(Listener.class, "name=b", "quorate.leader-roles=mail");
    var leaders = a.getBean(QuorateLeaders.class);
    awaitCandidates(2);
    assertThat(b.getBean(QuorateLeaders.class).isLeader("mail")).isFalse();
    leaders.leadership("mail").orElseThrow().guarded().put("sent", "1");
    assertThatThrownBy(() -> leaders.isLeader("male")).hasMessageContaining("quorate.leader-roles");

    TERMS.get(0).yield();
    awaitHeard("a loses mail", "b gets mail");
    assertThat(TERMS).extracting(Context::isLeader).containsExactly(false, true);
    awaitCandidates(2);

    b.getBean(QuorateLeaders.class).stop();
    awaitHeard("b loses mail", "a gets mail");
    b.getBean(QuorateLeaders.class).start();
    awaitCandidates(2);
    TERMS.get(0).yield(); // an old context has no effect
    assertThat(leaders.isLeader("mail")).isTrue();

    a.close();
    awaitHeard("a loses mail", "b gets mail");
  }

  static class Worker {
    @Bean
    Candidate candidate() {
      return new AbstractCandidate("worker-1", "work") {
        private boolean hasFailed;

        @Override
        public void onGranted(Context context) throws InterruptedException {
          TERMS.add(context);
          if (!hasFailed) {
            hasFailed = true;
            HEARD.add("fails");
            throw new IllegalStateException("the first attempt fails");
          }
          HEARD.add("works");
          new CountDownLatch(1).await();
        }

        @Override
        public void onRevoked(Context context) {
          HEARD.add(context.isLeader() ? "still leads" : "revoked");
        }
      };
    }
  }

  @Test
  void candidateThatWorksInItsThreadIsInterruptedAndStandsAgain() {
    var context = start(Worker.class, "logging.level.io.quorate.spring.QuorateLeaders=off");
    awaitHeard("fails", "revoked", "works");
    assertThat(other.election("work").leader().orElseThrow().value()).isEqualTo("worker-1");
    other.delete(Delete.of(CANDIDATES));
    awaitHeard("revoked", "works");
    context.close();
    assertThat(HEARD).containsExactly("revoked");
    assertThat(other.election("work").leader()).isEmpty();
  }
}
