package io.quorate.consensus.zab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.script.CodecSuite;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.consensus.zab.ZabMessage.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZabCodecTest extends CodecSuite {
  private static final ReplicaId VOTER = new ReplicaId(-5, 3);

  private static final Link LINK = new Link(3, 900);

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(7, 2, new Payload.NoOp()),
          new Entry(
              8, 3, new Payload.Batch(new BatchId(VOTER, 4, 900), Bytes.utf8("some commands"))));

  private static final List<Entry> PROPOSED =
      List.of(new Entry(9, 4, new Payload.NoOp()), new Entry(10, 4, new Payload.NoOp()));

  private static final List<Message> MESSAGES =
      List.of(
          new ZabMessage.Notification(State.LOOKING, 7, 3, new Point(8, 3), VOTER, false, null),
          new ZabMessage.Notification(State.LEADING, 7, 3, new Point(8, 3), null, true, VOTER),
          new ZabMessage.Notification(State.FOLLOWING, 7, 3, new Point(8, 3), null, true, VOTER),
          new ZabMessage.CEpoch(LINK, Long.MAX_VALUE),
          new ZabMessage.AckEpoch(
              LINK, 4, true, 3, List.of(new Point(5, 2), new Point(7, 2), new Point(8, 3))),
          new ZabMessage.AckLeader(LINK, 4),
          new ZabMessage.Ack(LINK, 4, 10),
          new ZabMessage.Pong(LINK, 4, 5),
          said(new Said.NewEpoch()),
          said(new Said.Trunc(new Point(6, 2))),
          said(new Said.Diff(ENTRIES)),
          said(new Said.Behind(100)),
          said(new Said.NewLeader()),
          said(new Said.CommitLeader(8)),
          said(new Said.Propose(PROPOSED, 8)),
          said(new Said.Commit(10)),
          said(new Said.Ping(5, true)));

  private static final List<JournalRecord> RECORDS =
      List.of(
          new ZabRecord.Promised(4, 3),
          new ZabRecord.History(7, ENTRIES),
          new ZabRecord.History(7, List.of()),
          new ZabRecord.Truncated(7));

  private static Message said(Said said) {
    return new ZabMessage.FromLeader(LINK, 4, 12, said);
  }

  ZabCodecTest() {
    super(Zab.PROTOCOL, MESSAGES, RECORDS);
  }

  /// Messages that no correct leader sends are rejected.
  @Test
  void entriesOutOfOrderAreRefused() {
    for (var wrong :
        List.of(
            said(new Said.Propose(ENTRIES, 1)),
            said(new Said.Propose(PROPOSED.reversed(), 1)),
            said(new Said.Diff(ENTRIES.reversed())),
            said(new Said.Diff(List.of())),
            said(new Said.Diff(List.of(new Entry(9, 5, new Payload.NoOp())))),
            new ZabMessage.AckEpoch(LINK, 4, true, 3, List.of()),
            new ZabMessage.AckEpoch(LINK, 4, true, 3, List.of(new Point(5, 2), new Point(5, 3))),
            new ZabMessage.AckEpoch(LINK, 4, true, 3, List.of(new Point(5, 2), new Point(6, 1))))) {
      var codec = Zab.PROTOCOL.messages();
      assertThatThrownBy(() -> codec.decode(codec.encode(wrong)))
          .as("%s", wrong)
          .isInstanceOf(MalformedException.class);
    }
  }
}
