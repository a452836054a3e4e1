package io.quorate.consensus.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Status;
import io.quorate.consensus.script.Dialect;
import io.quorate.consensus.script.RestartSuite;
import java.util.List;

class RestartTest extends RestartSuite {
  @Override
  protected Dialect dialect() {
    return new ZabDialect();
  }

  @Override
  protected List<String> story() {
    return List.of(
        "members 3",
        "start 1 2 3",
        "deliver",
        "propose 3 a",
        "propose 3 b",
        "deliver",
        "transfer 3 1",
        "deliver",
        "propose 1 c",
        "deliver",
        "elapse 100",
        "deliver",
        "suspect 2 1 BROKEN",
        "suspect 3 1 BROKEN",
        "elapse 10 2 3",
        "cut 1",
        "deliver",
        "elapse 20",
        "deliver",
        "propose 3 d",
        "deliver",
        "heal 1",
        "elapse 1100 1",
        "deliver",
        "elapse 100",
        "deliver");
  }

  @Override
  protected void checkRecovered(Status status, List<JournalRecord> records) {
    assertThat(status.role()).isEqualTo("looking");
    assertThat(status.decided()).isZero();
    long current = 0;
    long last = 0;
    for (var record : records) {
      switch ((ZabRecord) record) {
        case ZabRecord.Promised(long accepted, long now) -> current = Math.max(current, now);
        case ZabRecord.History(long from, var entries) -> {
          last = from - 1 + entries.size();
          current = Math.max(current, entries.isEmpty() ? 0 : entries.getLast().term());
        }
        case ZabRecord.Truncated(long to) -> last = to;
      }
    }
    assertThat(status.leadership().term())
        .as("current epoch after %d records", records.size())
        .isEqualTo(current);
    assertThat(status.last()).as("last after %d records", records.size()).isEqualTo(last);
  }
}
