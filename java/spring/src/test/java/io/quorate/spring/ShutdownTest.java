package io.quorate.spring;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/// Locks and leaderships last until the last job of a shutdown has ended.
@Tag("slow")
class ShutdownTest extends Applications {
  private static final long LAST_STEP_MILLIS = 1_000;

  /// A job that continues for a second after the shutdown has begun, and then writes under its
  /// lock.
  static class Job {
    private final BeanFactory beans;
    private final CountDownLatch closing = new CountDownLatch(1);

    Job(BeanFactory beans) {
      this.beans = beans;
    }

    /// A scheduler that Spring creates before the client. Spring waits for the scheduler's jobs
    /// only when it destroys this bean.
    @Bean
    static ThreadPoolTaskScheduler taskScheduler() {
      var scheduler = new ThreadPoolTaskScheduler();
      scheduler.setWaitForTasksToCompleteOnShutdown(true);
      scheduler.setAwaitTerminationSeconds(30);
      return scheduler;
    }

    @EventListener(ContextClosedEvent.class)
    void onClose() {
      closing.countDown();
    }

    void run(String name) {
      var client = beans.getBean(QuorateClient.class);
      var lock = beans.getBean(QuorateLockRegistry.class).obtain(name);
      lock.lock();
      try {
        client.put(name, "running");
        closing.await();
        Thread.sleep(LAST_STEP_MILLIS);
        lock.guarded().put(name, "done, leader: " + client.election(name).leader().isPresent());
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      } finally {
        lock.unlock();
      }
    }

    /// The main method of the process to which a test sends SIGTERM. The process ends while the job
    /// `endless` still holds its lock.
    public static void main(String[] properties) {
      var context = application(Job.class, properties).run();
      var job = context.getBean(Job.class);
      context.getBean(QuorateLockRegistry.class).obtain("endless").lock();
      context.getBean(ThreadPoolTaskScheduler.class).execute(() -> job.run("exit"));
    }
  }

  private String state(String job) {
    return other.get(job).map(found -> found.value().toString()).orElse("");
  }

  private void awaitRunningLeader(String job) {
    soon()
        .atMost(PATIENCE.multipliedBy(3))
        .until(() -> state(job).equals("running") && other.election(job).leader().isPresent());
  }

  @Test
  void closedContextWaitsForItsScheduler() {
    // With a shutdown timeout of zero, only the order in which the beans are destroyed protects the
    // job.
    var context =
        start(
            Job.class,
            "quorate.leader-roles=scheduled",
            "spring.lifecycle.timeout-per-shutdown-phase=0s");
    var job = context.getBean(Job.class);
    context.getBean(ThreadPoolTaskScheduler.class).execute(() -> job.run("scheduled"));
    awaitRunningLeader("scheduled");
    context.close();
    assertThat(state("scheduled")).isEqualTo("done, leader: true");
    assertThat(other.election("scheduled").leader()).isEmpty();
  }

  @Test
  void closedContextWaitsForAThreadThatSpringDoesNotKnow() {
    var context = start(Job.class);
    var job = context.getBean(Job.class);
    var ended = CompletableFuture.runAsync(() -> job.run("thread"));
    soon().until(() -> state("thread").equals("running"));
    context.close();
    assertThat(state("thread")).startsWith("done");
    assertThat(ended).succeedsWithin(PATIENCE);
  }

  @Test
  void lockThatIsNeverReleasedDelaysTheCloseOnlyForATime() {
    var context = start(Plain.class, "spring.lifecycle.timeout-per-shutdown-phase=300ms");
    context.getBean(QuorateLockRegistry.class).obtain("forgotten").lock();
    context.close();
    assertThat(other.locks()).isEmpty();
  }

  @Test
  void locksThatAreHeldAtTheExitAreLeftToExpire() throws Exception {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Job.class.getName(),
                endpoints(),
                "quorate.leader-roles=exit",
                "quorate.lease=10m",
                "spring.lifecycle.timeout-per-shutdown-phase=10m")
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "sigterm.log").toFile())
            .start();
    try {
      awaitRunningLeader("exit");
      process.destroy();
      assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(state("exit")).isEqualTo("done, leader: true");
      assertThat(other.lock("endless").tryAcquire(Duration.ZERO)).isEmpty();
      assertThat(other.election("exit").leader()).isPresent();
      other.leases().list().forEach(other.leases()::revoke); // the tests share the cluster
    } finally {
      process.destroyForcibly();
    }
  }
}
