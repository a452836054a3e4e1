package io.quorate.store.etcd.commit;

import io.quorate.base.Codec;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.List;

/// The commands of the commit by votes, with their requests. They need
/// [io.quorate.base.FeatureLevel#VOTES].
public final class VoteCommands {
  public static final Subject<Votes> SUBJECT = new Subject<>(Votes.class, Votes::new);

  public static final CommandType VOTE =
      SUBJECT
          .ofClients(55, "TxnVote", Vote.CODEC::decode)
          .withKeys(Vote.class)
          .answers(Votes::vote);

  /// The command that asks for the group's vote on an attempt, and records a no if there is none.
  public static final CommandType POLL =
      SUBJECT.ofNodes(56, "TxnPoll", Attempt.CODEC::decode).answers(Votes::poll);

  public static final CommandType END =
      SUBJECT.ofNodes(57, "TxnEnd", End.CODEC::decode).answers(Votes::end);

  /// The command that forgets each no up to the log index in its request.
  public static final CommandType FORGET =
      SUBJECT.ofNodes(58, "TxnForgetVotes", Command::number).runs(Votes::forgetUpTo);

  private VoteCommands() {}

  /// Asks a group for its vote.
  ///
  /// @param acknowledged the sequence number up to which the client needs no more answers
  /// @param since a log index that the group had applied before any group was asked for its vote
  public record Vote(Ballot ballot, long acknowledged, long since, TransactionPart part)
      implements Action.OfPart {
    public static final Codec<Vote> CODEC =
        Codec.of(
            (vote, out) -> {
              Ballot.CODEC.write(vote.ballot, out);
              out.varint(vote.acknowledged);
              out.varint(vote.since);
              TransactionPart.CODEC.write(vote.part, out);
            },
            in ->
                new Vote(
                    Ballot.CODEC.read(in), in.count(), in.count(), TransactionPart.CODEC.read(in)));
  }

  /// Commits or aborts an attempt in a group.
  ///
  /// @param votes the positions of the votes in all groups; empty to abort
  /// @param decides whether the outcome is still open, and this command proposes one. It goes only
  ///   to the coordinator, where the first such command wins
  public record End(Attempt attempt, List<PreparedGroup> votes, boolean decides) {
    public static final Codec<End> CODEC =
        Codec.of(
            (end, out) -> {
              Attempt.CODEC.write(end.attempt, out);
              PreparedGroup.LIST_CODEC.write(end.votes, out);
              out.bool(end.decides);
            },
            in -> new End(Attempt.CODEC.read(in), PreparedGroup.LIST_CODEC.read(in), in.bool()));

    /// The end of an attempt that has committed.
    public static End commit(Attempt attempt, List<PreparedGroup> votes) {
      return new End(attempt, votes, false);
    }

    /// The end of an attempt that can never commit.
    public static End abort(Attempt attempt) {
      return new End(attempt, List.of(), false);
    }

    public boolean commits() {
      return !votes.isEmpty();
    }

    /// Returns this end as a proposal to the coordinator.
    public End deciding() {
      return new End(attempt, votes, true);
    }

    public Command command() {
      return Command.of(END, CODEC.encode(this));
    }
  }
}
