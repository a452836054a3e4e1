package io.quorate.examples.jobs.service;

import static java.time.format.DateTimeFormatter.ISO_LOCAL_TIME;

import io.quorate.client.Comparison;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Writes a report every two seconds. Each covers the time since the last one, so a run that is
/// killed or missed leaves no gap.
///
/// | key | value |
/// | --- | --- |
/// | `reported-until` | the end of the newest report |
/// | `reports/START` | the end of that report |
@Component
public class ReportJob {
  private static final String REPORTED_UNTIL = "reported-until";
  private static final long PERIOD_SECONDS = 2;
  private static final long WORK_MILLIS = 700;

  private final QuorateClient quorate;

  public ReportJob(QuorateClient quorate) {
    this.quorate = quorate;
  }

  /// Writes the next report. All instances call this method at the same time, and ShedLock's lock
  /// lets only one of them run it.
  @Scheduled(cron = "*/2 * * * * *")
  @SchedulerLock(name = "report", lockAtLeastFor = "1s")
  public void report() throws InterruptedException {
    var end =
        Instant.ofEpochSecond(Instant.now().getEpochSecond() / PERIOD_SECONDS * PERIOD_SECONDS);
    var last = quorate.get(REPORTED_UNTIL);
    var start =
        last.map(found -> Instant.parse(found.value().toString()))
            .orElse(end.minusSeconds(PERIOD_SECONDS));
    if (!start.isBefore(end)) {
      // the report for this period already exists: this instance is late, and another instance has
      // written it
      return;
    }
    System.out.println("begins a report");
    Thread.sleep(WORK_MILLIS);

    // A job can outlast its lock, for example on a suspended machine. The condition then keeps it
    // from writing a report that another instance has already written.
    var result =
        quorate
            .txn()
            .when(last.map(Comparison::unchanged).orElse(Comparison.absent(REPORTED_UNTIL)))
            .then(
                Put.of("reports/" + start, end.toString()), Put.of(REPORTED_UNTIL, end.toString()))
            .commit();
    System.out.println(
        result.succeeded()
            ? "wrote the report from %s to %s".formatted(time(start), time(end))
            : "worked in vain: another instance has run the job as well");
  }

  private static String time(Instant instant) {
    return LocalTime.ofInstant(instant, ZoneId.systemDefault()).format(ISO_LOCAL_TIME);
  }
}
