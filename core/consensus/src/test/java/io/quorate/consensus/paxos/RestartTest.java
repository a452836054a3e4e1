package io.quorate.consensus.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Status;
import io.quorate.consensus.script.Dialect;
import io.quorate.consensus.script.RestartSuite;
import java.util.List;

class RestartTest extends RestartSuite {
  @Override
  protected Dialect dialect() {
    return new PaxosDialect();
  }

  @Override
  protected void checkRecovered(Status status, List<JournalRecord> records) {
    assertThat(status.role()).isEqualTo("acceptor");
    var promised = Ballot.NONE;
    long last = 0;
    for (var record : records) {
      switch ((PaxosRecord) record) {
        case PaxosRecord.Promised(var ballot) -> promised = ballot;
        case PaxosRecord.Accepted(var ballot, var entries) ->
            last = Math.max(last, entries.getLast().index());
        case PaxosRecord.Learnt(var entries) -> last = Math.max(last, entries.getLast().index());
      }
    }
    assertThat(Ballot.of(status.leadership().term()))
        .as("promise after %d records", records.size())
        .isEqualTo(promised);
    assertThat(status.last()).as("last after %d records", records.size()).isEqualTo(last);
  }
}
