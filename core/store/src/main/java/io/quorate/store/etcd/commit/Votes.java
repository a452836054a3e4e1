package io.quorate.store.etcd.commit;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Floor;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.Refused;
import io.quorate.store.etcd.commit.TransactionRecord.Reserved;
import io.quorate.store.etcd.commit.VoteCommands.End;
import io.quorate.store.etcd.commit.VoteCommands.Vote;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.storage.memtable.MemtableFlusher;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies the commands of the commit by votes, and ensures that this group votes only once on each
/// attempt. [Transactions] keeps each yes and each commit, and this class keeps each no.
public final class Votes implements Subject.Digested {
  /// The outcome of the commands in versions that do not know them.
  private static final Outcome UNKNOWN_COMMAND = new Outcome.Failed(Failure.MALFORMED_REQUEST);

  private static final Verdict NO = new Verdict.No(Failure.TRANSACTION_CONFLICT);

  private final ApplyContext context;
  private final Transactions transactions;
  private final Sessions sessions;
  private final TreeMap<Attempt, Refused> refusals = new TreeMap<>();

  /// Each no up to this log index is forgotten. So an attempt that began before it is refused.
  private long floor;

  Votes(ApplyContext context) {
    this.context = context;
    this.transactions = context.get(Transactions.class);
    this.sessions = context.get(Sessions.class);
    TransactionRecord.RECORDS.forEach(
        context.stored(),
        (_, record) -> {
          if (record instanceof Refused refused) {
            refusals.put(refused.attempt(), refused);
          } else if (record instanceof Floor(long index)) {
            floor = index;
          }
        });
  }

  /// The number of attempts for which this group keeps a no.
  public int refusals() {
    return refusals.size();
  }

  /// What this replica has recorded about an attempt; null if it has no record.
  public @Nullable Verdict verdictOn(Attempt attempt) {
    var held = transactions.prepared(attempt);
    var decision = transactions.decision(attempt.id());
    if (held != null) {
      return new Verdict.Yes(held.position(), held.leastRevision());
    } else if (decision != null && decision.attempt().equals(attempt)) {
      return new Verdict.Applied(decision.participants(), false);
    }
    return refusals.containsKey(attempt) ? NO : null;
  }

  /// The answer is a [Verdict], or [Outcome.Locked] if the vote has to be repeated.
  Outcome vote(Vote asked) {
    var ballot = asked.ballot();
    var attempt = ballot.attempt();
    var earlier = verdictOn(attempt);
    if (!context.hasLevel(FeatureLevel.VOTES)) {
      return UNKNOWN_COMMAND;
    } else if (earlier != null) {
      return answer(earlier);
    }
    var refusal = refusal(asked);
    var outcome =
        refusal == null
            ? transactions.lock(attempt.id(), asked.acknowledged(), asked.part(), ballot)
            : new Outcome.Failed(refusal);
    return switch (outcome) {
      case Outcome.Failed(var why) -> refuse(attempt, why);
      case Outcome.Locked(var by) ->
          waitsFor(ballot, by) ? outcome : refuse(attempt, Failure.LOCKED);
      default -> answer(requireNonNull(verdictOn(attempt)));
    };
  }

  private @Nullable Failure refusal(Vote asked) {
    var id = asked.ballot().attempt().id();
    boolean mayBeForgotten = asked.since() < floor;
    boolean hasOtherAttempt =
        transactions.holding(id) instanceof Prepared || transactions.decision(id) != null;
    if (mayBeForgotten || hasOtherAttempt) {
      return Failure.TRANSACTION_CONFLICT;
    }
    return asked.ballot().isInCoordinator()
        ? sessions.refusalToAnswer(id.session(), id.number())
        : null;
  }

  /// Whether a vote waits for a lock, instead of being a no. Otherwise two transactions on the same
  /// keys could abort each other.
  ///
  /// No cycle of waits can form. Reserved transactions exclude each other, and no other transaction
  /// waits for them. Each of those others waits only in its last group, and so for one that can
  /// itself wait only in a later group.
  private boolean waitsFor(Ballot ballot, TransactionId owner) {
    return ballot.isReserved()
        || (ballot.isInLastGroup()
            && transactions.holding(owner) instanceof Prepared held
            && held.ballot() != null
            && !held.ballot().isReserved());
  }

  Outcome poll(Attempt attempt) {
    if (!context.hasLevel(FeatureLevel.VOTES)) {
      return UNKNOWN_COMMAND;
    }
    var verdict = verdictOn(attempt);
    return verdict == null ? refuse(attempt, Failure.TRANSACTION_CONFLICT) : answer(verdict);
  }

  /// The answer is the [Verdict] after the command, which is never a yes.
  Outcome end(End asked) {
    var attempt = asked.attempt();
    var held = transactions.prepared(attempt);
    if (!context.hasLevel(FeatureLevel.VOTES)) {
      return UNKNOWN_COMMAND;
    } else if (asked.commits() && (held != null || !asked.decides())) {
      return commit(asked, held);
    } else if (held != null || transactions.holding(attempt.id()) instanceof Reserved) {
      transactions.end(attempt.id());
    }
    return poll(attempt);
  }

  /// Applies the writes of an attempt, and records its commit.
  ///
  /// @param held null if the group has no prepare. It records the commit all the same, so that
  ///   `default` can answer for a group that is lost
  private Outcome commit(End asked, @Nullable Prepared held) {
    var id = asked.attempt().id();
    var earlier = transactions.decision(id);
    require(
        earlier == null || earlier.attempt().equals(asked.attempt()),
        "two attempts of transaction %s have committed",
        id);
    long before = context.revision();
    if (held != null) {
      transactions.end(id);
      transactions.write(held.part());
      if (requireNonNull(held.ballot()).isInCoordinator()) {
        var done = new Outcome.Done(context.revision(), Bytes.EMPTY);
        sessions.answerLater(id.session(), id.number(), held.acknowledged(), done);
      }
    }
    refusals.remove(asked.attempt());
    transactions.keep(new Committed(asked.attempt(), asked.votes()));
    return answer(new Verdict.Applied(asked.votes(), context.revision() > before));
  }

  private Outcome refuse(Attempt attempt, Failure why) {
    keepNo(attempt);
    return answer(new Verdict.No(why));
  }

  /// Records a no. It also replaces the record of a commit that no group needs any more, so that a
  /// late copy of the vote does not prepare the writes again.
  void keepNo(Attempt attempt) {
    var refused = new Refused(attempt, MemtableFlusher.entryAt(context.position()));
    refusals.put(attempt, refused);
    TransactionRecord.put(context.memtable(), refused);
  }

  private Outcome answer(Verdict verdict) {
    return new Outcome.Done(context.revision(), Verdict.CODEC.encode(verdict));
  }

  /// Forgets each no up to a log index. An attempt reads its [Vote#since] before any group can
  /// record a no for it. So each later vote on a forgotten attempt is below the new floor.
  void forgetUpTo(long index) {
    if (context.hasLevel(FeatureLevel.VOTES) && index > floor) {
      floor = index;
      TransactionRecord.put(context.memtable(), new Floor(floor));
      for (var each = refusals.values().iterator(); each.hasNext(); ) {
        var refused = each.next();
        if (refused.index() <= floor) {
          each.remove();
          TransactionRecord.delete(context.memtable(), refused);
        }
      }
    }
  }

  /// Writes nothing before the first vote, so that replicas of version 0.9.0 have the same digest.
  @Override
  public void write(WireWriter out) {
    refusals.values().forEach(each -> TransactionRecord.CODEC.write(each, out));
    if (floor > 0) {
      out.varint(floor);
    }
  }
}
