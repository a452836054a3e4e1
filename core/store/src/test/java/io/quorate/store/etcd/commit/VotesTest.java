package io.quorate.store.etcd.commit;

import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionCommands.Reserve;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.VoteCommands.End;
import io.quorate.store.etcd.commit.VoteCommands.Vote;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests one group's part in the commit by votes. `VotingTest` in the module `simulation` tests the
/// protocol between groups.
class VotesTest {
  private static final int FIRST = 1;
  private static final int MIDDLE = 2;
  private static final int LAST = 3;
  private static final List<Integer> GROUPS = List.of(FIRST, MIDDLE, LAST);
  private static final List<PreparedGroup> VOTES = List.of(new PreparedGroup(FIRST, 5));

  private final StoreHarness store = new StoreHarness();
  private final long session = openSession(store);
  private final Attempt one = new Attempt(new TransactionId(FIRST, session, 1), 11);
  private final Attempt repeated = new Attempt(one.id(), 12);
  private final Attempt other = new Attempt(new TransactionId(FIRST, session, 2), 13);

  private static long openSession(StoreHarness in) {
    in.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    in.grant(1, 60);
    var open = SessionCommands.Open.CODEC.encode(new SessionCommands.Open(1, 0, 0));
    return ((Outcome.Done) apply(in, Command.of(SessionCommands.OPEN, open))).position();
  }

  private static Outcome apply(StoreHarness in, Command command) {
    while (!in.store.isReady(List.of(command.encode()), true, () -> {})) {
      in.settle();
    }
    var outcome = in.store.apply(command.encode(), true);
    in.store.onEntryApplied(new Point(++in.index, 1), () -> Bytes.EMPTY);
    return outcome;
  }

  private Outcome apply(Command command) {
    return apply(store, command);
  }

  private static TransactionPart part(RequestOp.Builder write) {
    try {
      var txn = TxnRequest.newBuilder().addSuccess(write).build();
      return TransactionPart.of(List.of(), Bytes.of(txn.toByteArray()));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private static TransactionPart writing(String key) {
    return part(RequestOp.newBuilder().setRequestPut(putOf(key, "new")));
  }

  private static Command vote(Ballot ballot, long since, TransactionPart part) {
    return Command.of(VoteCommands.VOTE, Vote.CODEC.encode(new Vote(ballot, 0, since, part)));
  }

  private Command vote(Attempt attempt, int group, String key) {
    return vote(new Ballot(attempt, group, GROUPS, false), store.index, writing(key));
  }

  private Verdict verdict(Command command) {
    return requireNonNull(Verdict.of(apply(command)));
  }

  private static Command poll(Attempt attempt) {
    return Command.of(VoteCommands.POLL, Attempt.CODEC.encode(attempt));
  }

  private void forgetCommit() {
    var ids = TransactionCommands.FORGET_CODEC.encode(List.of(one.id()));
    apply(Command.of(TransactionCommands.FORGET, ids));
  }

  private Outcome settle() {
    return apply(new Command(SessionCommands.SETTLE, session, 1, 0, Bytes.EMPTY));
  }

  private boolean has(String key) throws Exception {
    return store.range(key, "").range().getCount() > 0;
  }

  @Test
  void repeatedVoteGetsTheSameAnswerUntilTheCommit() throws Exception {
    var vote = vote(one, MIDDLE, "k");
    var yes = verdict(vote);
    store.put("unrelated", "");

    assertThat(verdict(vote)).isInstanceOf(Verdict.Yes.class).isEqualTo(yes);
    assertThat(verdict(poll(one))).isEqualTo(yes);
    assertThat(has("k")).isFalse();
    assertThat(verdict(End.commit(one, VOTES).command()))
        .isEqualTo(new Verdict.Applied(VOTES, true));
    assertThat(has("k")).isTrue();
    assertThat(verdict(vote)).isEqualTo(new Verdict.Applied(VOTES, false));
  }

  @Test
  void groupBelowTheLevelAppliesTheCommandsAsAnOlderVersionDoes() {
    var old = new StoreHarness();
    long digest = old.store.digest();

    for (var command :
        List.of(vote(one, MIDDLE, "k"), poll(one), End.commit(one, VOTES).command())) {
      assertThat(apply(old, command)).isEqualTo(new Outcome.Failed(Failure.MALFORMED_REQUEST));
    }
    assertThat(old.store.digest()).isEqualTo(digest);
  }

  @Test
  void refusalBeforeTheVoteIsNoVerdict() {
    assertThat(Verdict.of(new Outcome.Failed(Failure.POLICY_CHANGED))).isNull();
  }

  @Test
  void noIsFinal() {
    apply(vote(other, MIDDLE, "k"));
    var vote = vote(one, MIDDLE, "k");
    assertThat(verdict(vote)).isEqualTo(new Verdict.No(Failure.LOCKED));

    apply(End.abort(other).command());

    assertThat(verdict(vote)).isInstanceOf(Verdict.No.class);
    assertThat(verdict(vote(repeated, MIDDLE, "k"))).isInstanceOf(Verdict.Yes.class);
  }

  @Test
  void pollOrAbortBeforeTheVoteIsANo() {
    apply(poll(one));
    apply(End.abort(other).command());

    assertThat(verdict(vote(one, MIDDLE, "k"))).isInstanceOf(Verdict.No.class);
    assertThat(verdict(vote(other, MIDDLE, "k"))).isInstanceOf(Verdict.No.class);
  }

  @Test
  void lateVoteIsRefusedWhileAndAfterItsCommitIsForgotten() {
    var vote = vote(one, MIDDLE, "k");
    apply(vote);
    apply(End.commit(one, VOTES).command());
    forgetCommit();
    assertThat(store.store.transactions().isIdle()).isTrue();
    assertThat(verdict(vote)).isInstanceOf(Verdict.No.class);

    apply(Command.ofNumber(VoteCommands.FORGET, store.index));

    assertThat(store.store.subject(Votes.class).refusals()).isZero();
    assertThat(verdict(vote)).isInstanceOf(Verdict.No.class);
  }

  @Test
  void floorRefusesExactlyTheAttemptsThatMayBeForgotten() {
    var vote = vote(one, MIDDLE, "k");
    apply(poll(one));
    long index = store.index;
    var younger = vote(other, MIDDLE, "l");

    apply(Command.ofNumber(VoteCommands.FORGET, index - 1));
    assertThat(store.store.subject(Votes.class).refusals()).isOne();
    apply(Command.ofNumber(VoteCommands.FORGET, index));
    assertThat(store.store.subject(Votes.class).refusals()).isZero();

    assertThat(verdict(vote)).isInstanceOf(Verdict.No.class);
    assertThat(verdict(younger)).isInstanceOf(Verdict.Yes.class);
  }

  @Test
  void recordsSurviveARestartAndAnImage() throws Exception {
    var old = vote(new Attempt(one.id(), 99), MIDDLE, "m");
    apply(vote(one, FIRST, "k"));
    apply(Command.ofNumber(VoteCommands.FORGET, store.index));
    apply(poll(repeated));
    apply(End.commit(other, VOTES).command());
    long digest = store.store.digest();
    var copy = new StoreHarness();
    copy.install(store.imageForReplica(1 << 20), "copy");
    store.flush();
    store.crash("1");

    assertThat(List.of(store.store.digest(), copy.store.digest())).containsOnly(digest);
    assertThat(settle()).isEqualTo(new Outcome.Locked(one.id()));
    apply(End.abort(one).command());
    assertThat(verdict(old)).isInstanceOf(Verdict.No.class);
  }

  @Test
  void onlyOneOfAWithdrawalAndAResolversCommitWins() throws Exception {
    apply(vote(one, FIRST, "withdrawn"));
    apply(vote(other, FIRST, "committed"));
    apply(End.abort(one).deciding().command());
    apply(End.commit(other, VOTES).deciding().command());

    assertThat(verdict(End.commit(one, VOTES).deciding().command())).isInstanceOf(Verdict.No.class);
    assertThat(verdict(End.abort(other).deciding().command())).isInstanceOf(Verdict.Applied.class);
    assertThat(List.of(has("withdrawn"), has("committed"))).containsExactly(false, true);
  }

  @Test
  void groupWithoutAPrepareKeepsACommitForOthers() {
    apply(poll(one));

    apply(End.commit(one, VOTES).command());

    assertThat(verdict(poll(one))).isEqualTo(new Verdict.Applied(VOTES, false));
    assertThat(store.store.subject(Votes.class).refusals()).isZero();
  }

  @Test
  void numberIsLockedUntilTheCommitHasStoredItsAnswer() {
    apply(vote(one, FIRST, "k"));
    assertThat(settle()).isEqualTo(new Outcome.Locked(one.id()));

    apply(End.commit(one, VOTES).command());

    assertThat(settle())
        .isEqualTo(
            new Outcome.Settled(new Outcome.Done(store.store.revision(), Bytes.EMPTY), false));
  }

  @Test
  void yesOutlastsItsSession() throws Exception {
    apply(vote(one, FIRST, "k"));
    store.revoke(1);
    assertThat(settle()).isEqualTo(new Outcome.Locked(one.id()));

    apply(End.commit(one, VOTES).command());

    assertThat(has("k")).isTrue();
    assertThat(settle()).isEqualTo(new Outcome.Failed(Failure.SESSION_ENDED));
  }

  @Test
  void coordinatorRefusesASettledNumber() {
    settle();

    assertThat(verdict(vote(one, FIRST, "k"))).isEqualTo(new Verdict.No(Failure.GIVEN_UP));
  }

  @Test
  void noCommandEndsOrAdoptsThePrepareOfAnotherAttempt() {
    var yes = (Verdict.Yes) verdict(vote(one, MIDDLE, "k"));
    var prepare = Prepare.CODEC.encode(new Prepare(one.id(), 0, writing("k")));

    assertThat(apply(Command.of(TransactionCommands.PREPARE, prepare)))
        .isEqualTo(new Outcome.Failed(Failure.TRANSACTION_CONFLICT));
    assertThat(verdict(vote(repeated, MIDDLE, "k"))).isInstanceOf(Verdict.No.class);
    apply(End.abort(repeated).command());
    apply(new Finish(one.id(), 0).command());
    apply(new Finish(one.id(), yes.position()).command());

    assertThat(verdict(poll(one))).isEqualTo(yes);
  }

  @Test
  void voteWaitsOnlyInItsLastGroupAndOnlyForAnUnreservedVote() {
    apply(vote(other, LAST, "voted"));
    var reserving = new TransactionId(FIRST, session, 3);
    var keys = List.of(KeyRange.of(Bytes.utf8("reserved"), Bytes.EMPTY));
    apply(
        Command.of(
            TransactionCommands.RESERVE, Reserve.CODEC.encode(new Reserve(reserving, 0, keys))));

    assertThat(apply(vote(one, LAST, "voted"))).isEqualTo(new Outcome.Locked(other.id()));
    assertThat(verdict(vote(one, MIDDLE, "voted"))).isInstanceOf(Verdict.No.class);
    assertThat(verdict(vote(repeated, LAST, "reserved"))).isInstanceOf(Verdict.No.class);

    var ofReserved = new Ballot(new Attempt(reserving, 14), MIDDLE, GROUPS, true);
    assertThat(apply(vote(ofReserved, store.index, writing("voted"))))
        .isEqualTo(new Outcome.Locked(other.id()));
    apply(vote(ofReserved, store.index, writing("reserved")));
    assertThat(verdict(vote(new Attempt(one.id(), 15), LAST, "reserved")))
        .isInstanceOf(Verdict.No.class);
  }

  @Test
  void leastRevisionRisesOnlyIfAKeyWillChange() {
    long revision = store.store.revision();
    var nothing = part(RequestOp.newBuilder().setRequestDeleteRange(deleteOf("missing", "")));

    var ofPut = (Verdict.Yes) verdict(vote(one, MIDDLE, "k"));
    var ofDelete =
        (Verdict.Yes) verdict(vote(new Ballot(other, MIDDLE, GROUPS, false), store.index, nothing));

    assertThat(ofPut.leastRevision()).isEqualTo(revision + 1);
    assertThat(ofDelete.leastRevision()).isEqualTo(revision);
  }

  @Test
  void groupIsNotSuspendedWhileOthersNeedItsVoteOrItsCommit() {
    var suspend = Command.ofNumber(TransactionCommands.SUSPEND, 9);
    var left = new Outcome.Failed(Failure.TRANSACTIONS_LEFT);
    apply(vote(one, MIDDLE, "k"));
    assertThat(apply(suspend)).isEqualTo(left);
    assertThat(verdict(vote(other, MIDDLE, "l"))).isInstanceOf(Verdict.No.class);
    apply(End.commit(one, VOTES).command());
    assertThat(apply(suspend)).isEqualTo(left);

    forgetCommit();

    assertThat(apply(suspend)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void survivorsCommitWhatAllHaveVotedForOrOneHasCommitted() {
    var second = new StoreHarness();
    second.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    var all = Map.of(FIRST, store.store.transactions(), LAST, second.store.transactions());
    var pair = List.of(FIRST, LAST);
    apply(vote(new Ballot(one, FIRST, pair, false), 0, writing("k")));
    apply(second, vote(new Ballot(repeated, LAST, pair, false), 0, writing("k")));
    assertThat(commitsInFirst(all)).isFalse();

    apply(second, End.abort(repeated).command());
    apply(second, vote(new Ballot(one, LAST, pair, false), 0, writing("k")));
    assertThat(commitsInFirst(all)).isTrue();

    apply(second, End.commit(one, VOTES).command());
    assertThat(commitsInFirst(all)).isTrue();
  }

  private static boolean commitsInFirst(Map<Integer, Transactions> all) {
    return requireNonNull(SurvivingDecisions.endings(all).get(FIRST)).getFirst().commits();
  }
}
