package io.quorate.consensus.raft;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import java.util.List;

/// The messages of Raft. Votes and acknowledgements must wait for the disk. All other messages are
/// notices, which need not wait.
public sealed interface RaftMessage extends Message {
  /// The sender's term, which is durable before the message leaves.
  long term();

  // The messages of pre-votes and elections (thesis 3.4, 9.6).

  /// Asks whether the receiver would vote for the sender in the next term.
  ///
  /// @param attempt the number of the sender's attempt, which the answer echoes
  record AskPreVote(long term, long attempt, Point last) implements RaftMessage, Notice {}

  record PreVoteAnswer(long term, long attempt, boolean granted) implements RaftMessage, Notice {}

  /// Requests a vote.
  ///
  /// @param transfer whether the leader asked for this election, so that its followers may vote
  record AskVote(long term, Point last, boolean transfer) implements RaftMessage, Notice {}

  record VoteAnswer(long term, boolean granted) implements RaftMessage {}

  /// Tells an old leader that its term is over.
  record Outdated(long term) implements RaftMessage, Notice {}

  // The messages of log replication (thesis 3.5).

  /// Raft's AppendEntries request. Without entries, it is a heartbeat.
  ///
  /// @param round the number of the leader's latest heartbeat round, which the answer echoes
  /// @param previous the entry before `entries`
  /// @param decided the leader's decided index
  record Append(long term, long round, Point previous, List<Entry> entries, long decided)
      implements RaftMessage, Notice {}

  /// Acknowledges that the sender holds the leader's log durably up to `matched`.
  record Appended(long term, long round, long matched) implements RaftMessage {}

  /// Rejects an `Append`, because the log does not hold its previous entry.
  ///
  /// @param previous the index that did not match
  /// @param hint the last entry of the sender that may match the leader's log
  record Conflict(long term, long round, long previous, Point hint)
      implements RaftMessage, Notice {}

  /// Announces the decided index.
  record Decide(long term, long upTo) implements RaftMessage, Notice {}

  /// Tells a follower that it lacks entries that the leader no longer holds in memory, and must
  /// fetch decided entries up to `decided` or beyond.
  record Behind(long term, long round, long decided) implements RaftMessage, Notice {}

  /// Reports the decided index of a follower that is behind.
  record Position(long term, long round, long decided) implements RaftMessage, Notice {}

  // The messages with which a leader confirms its leadership for reads (thesis 6.4).

  record Confirm(long term, long round) implements RaftMessage, Notice {}

  record Confirmed(long term, long round) implements RaftMessage, Notice {}

  // The message that transfers leadership (thesis 3.10).

  record TimeoutNow(long term) implements RaftMessage, Notice {}

  Codec<Message> CODEC =
      new Codec<>() {
        @Override
        public void write(Message message, WireWriter out) {
          switch ((RaftMessage) message) {
            case AskPreVote(long term, long attempt, Point last) -> {
              head(out, 1, term);
              out.varint(attempt);
              Point.CODEC.write(last, out);
            }
            case PreVoteAnswer(long term, long attempt, boolean granted) -> {
              head(out, 2, term);
              out.varint(attempt);
              out.bool(granted);
            }
            case AskVote(long term, Point last, boolean transfer) -> {
              head(out, 3, term);
              Point.CODEC.write(last, out);
              out.bool(transfer);
            }
            case VoteAnswer(long term, boolean granted) -> {
              head(out, 4, term);
              out.bool(granted);
            }
            case Outdated(long term) -> head(out, 5, term);
            case Append(
                    long term,
                    long round,
                    Point previous,
                    List<Entry> entries,
                    long decided) -> {
              head(out, 6, term);
              out.varint(round);
              Point.CODEC.write(previous, out);
              Entry.LIST_CODEC.write(entries, out);
              out.varint(decided);
            }
            case Appended(long term, long round, long matched) -> {
              head(out, 7, term);
              out.varint(round);
              out.varint(matched);
            }
            case Conflict(long term, long round, long previous, Point hint) -> {
              head(out, 8, term);
              out.varint(round);
              out.varint(previous);
              Point.CODEC.write(hint, out);
            }
            case Decide(long term, long upTo) -> {
              head(out, 9, term);
              out.varint(upTo);
            }
            case Behind(long term, long round, long decided) -> {
              head(out, 10, term);
              out.varint(round);
              out.varint(decided);
            }
            case Position(long term, long round, long decided) -> {
              head(out, 11, term);
              out.varint(round);
              out.varint(decided);
            }
            case Confirm(long term, long round) -> {
              head(out, 12, term);
              out.varint(round);
            }
            case Confirmed(long term, long round) -> {
              head(out, 13, term);
              out.varint(round);
            }
            case TimeoutNow(long term) -> head(out, 14, term);
          }
        }

        private static void head(WireWriter out, int kind, long term) {
          out.u8(kind);
          out.varint(term);
        }

        @Override
        public Message read(WireReader in) throws MalformedException {
          int kind = in.u8();
          long term = in.count();
          return switch (kind) {
            case 1 -> new AskPreVote(term, in.count(), Point.CODEC.read(in));
            case 2 -> new PreVoteAnswer(term, in.count(), in.bool());
            case 3 -> new AskVote(term, Point.CODEC.read(in), in.bool());
            case 4 -> new VoteAnswer(term, in.bool());
            case 5 -> new Outdated(term);
            case 6 -> readAppend(term, in);
            case 7 -> new Appended(term, in.count(), in.count());
            case 8 -> new Conflict(term, in.count(), in.count(), Point.CODEC.read(in));
            case 9 -> new Decide(term, in.count());
            case 10 -> new Behind(term, in.count(), in.count());
            case 11 -> new Position(term, in.count(), in.count());
            case 12 -> new Confirm(term, in.count());
            case 13 -> new Confirmed(term, in.count());
            case 14 -> new TimeoutNow(term);
            default -> throw new MalformedException("unknown kind of Raft message: " + kind);
          };
        }

        private static Append readAppend(long term, WireReader in) throws MalformedException {
          long round = in.count();
          var previous = Point.CODEC.read(in);
          var entries = Entry.LIST_CODEC.read(in);
          long index = previous.index();
          long last = previous.term();
          for (var entry : entries) {
            if (entry.index() != ++index || entry.term() < last || entry.term() > term) {
              throw new MalformedException(
                  "entry " + entry.point() + " cannot follow " + (index - 1) + "@" + last);
            }
            last = entry.term();
          }
          return new Append(term, round, previous, entries, in.count());
        }
      };
}
