package io.quorate.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Status;
import io.quorate.consensus.script.Dialect;
import io.quorate.consensus.script.RestartSuite;
import java.util.List;

class RestartTest extends RestartSuite {
  @Override
  protected Dialect dialect() {
    return new RaftDialect();
  }

  @Override
  protected void checkRecovered(Status status, List<JournalRecord> records) {
    assertThat(status.role()).isEqualTo("follower");
    assertThat(status.decided()).isZero();
    long term = 0;
    long last = 0;
    for (var record : records) {
      switch ((RaftRecord) record) {
        case RaftRecord.Hard(long now, var vote) -> term = now;
        case RaftRecord.Log(long from, var entries) -> last = from - 1 + entries.size();
      }
    }
    assertThat(status.leadership().term())
        .as("term after %d records", records.size())
        .isEqualTo(term);
    assertThat(status.last()).as("last after %d records", records.size()).isEqualTo(last);
  }
}
