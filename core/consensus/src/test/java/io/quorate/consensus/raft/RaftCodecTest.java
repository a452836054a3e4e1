package io.quorate.consensus.raft;

import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.script.CodecSuite;
import java.util.List;

class RaftCodecTest extends CodecSuite {
  private static final ReplicaId VOTER = new ReplicaId(-5, 3);

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(7, 2, new Payload.NoOp()),
          new Entry(
              8, 3, new Payload.Batch(new BatchId(VOTER, 4, 900), Bytes.utf8("some commands"))));

  private static final List<Message> MESSAGES =
      List.of(
          new RaftMessage.AskPreVote(1, 2, new Point(3, 4)),
          new RaftMessage.PreVoteAnswer(1, 2, true),
          new RaftMessage.AskVote(Long.MAX_VALUE, new Point(3, 4), true),
          new RaftMessage.VoteAnswer(1, false),
          new RaftMessage.Outdated(9),
          new RaftMessage.Append(3, 4, new Point(6, 2), ENTRIES, 5),
          new RaftMessage.Appended(3, 4, 8),
          new RaftMessage.Conflict(3, 4, 6, new Point(5, 1)),
          new RaftMessage.Decide(3, 8),
          new RaftMessage.Behind(3, 4, 100),
          new RaftMessage.Position(3, 4, 100),
          new RaftMessage.Confirm(3, 4),
          new RaftMessage.Confirmed(3, 4),
          new RaftMessage.TimeoutNow(3));

  private static final List<JournalRecord> RECORDS =
      List.of(
          new RaftRecord.Hard(3, null),
          new RaftRecord.Hard(3, VOTER),
          new RaftRecord.Log(7, ENTRIES),
          new RaftRecord.Log(7, List.of()));

  RaftCodecTest() {
    super(Raft.PROTOCOL, MESSAGES, RECORDS);
  }
}
