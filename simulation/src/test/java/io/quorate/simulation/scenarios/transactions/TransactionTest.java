package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.ResolveTransactionResponse;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.store.etcd.request.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests transactions across a group with Multi-Paxos, one with Zab, and `default` with Raft.
class TransactionTest extends TransactionScenario {
  @Test
  void writesTakeEffectInAllGroups() {
    var call =
        commit(2, writing("default", "k", "1"), writing("b", "k", "2"), writing("a", "k", "3"));
    var answer = done(call);
    assertThat(answer.getCommitted()).isTrue();
    assertThat(answer.getRevisionsList()).containsExactly(2L, 2L, 2L);
    assertThat(List.of(get(0, "a", "k"), get(1, "b", "k"), get(2, "default", "k")))
        .containsExactly("3", "2", "1");
    assertNothingLeft();
  }

  /// With a small stack, few groups are enough to reveal a recursion over them.
  @Test
  @Tag("slow")
  void wideTransactionNeedsNoDeepStack() throws Exception {
    var parts = new ArrayList<>(List.of(writing("a", "k", "1")));
    for (int i = 0; i < 200; i++) {
      create("g" + i, "zab");
      parts.add(writing("g" + i, "k", "1"));
    }
    world.run(SECOND);
    var commit = new FutureTask<>(() -> done(commit(0, parts.toArray(GroupPart.Builder[]::new))));
    assertThat(done(commit(0, parts.getFirst(), parts.getLast())).getCommitted()).isTrue();
    Thread.ofPlatform().stackSize(160 << 10).start(commit);
    assertThat(commit.get().getRevisionsList()).hasSameSizeAs(parts);
  }

  @Test
  void changedReadAbortsTheTransaction() {
    var read = reading("b", "k");
    done(put(1, "b", "k", "other"));
    var call = commit(0, read, writing("a", "k", "1"));
    assertThat(done(call).getCommitted()).isFalse();
    assertThat(get(0, "a", "k")).isEmpty();
    assertThat(done(put(1, "b", "k", "free")).getHeader().getRevision()).isEqualTo(3);
    assertNothingLeft();
  }

  @Test
  void repeatedCommitTakesEffectOnce() {
    var part = writing("a", "k", "1");
    var other = writing("b", "k", "1");
    done(commit(0, 1, part, other));
    done(put(0, "b", "k", "2"));
    assertThat(done(commit(1, 1, part, other)).getCommitted()).isTrue();
    assertThat(get(0, "b", "k")).isEqualTo("2");
    assertThat(get(0, "a", "k")).isEqualTo("1");
    assertNothingLeft();
  }

  @Test
  void sessionOfAnotherGroupIsNamed() {
    var settle = SettleRequest.newBuilder().setSession(session.toString()).setSequence(1).build();
    var call = call(0, "quorate.v1.Sessions/Settle", in("b"), settle, SettleResponse.parser());
    scenario.until(call::isAnswered, SECOND);
    assertThat(call.error()).contains("another group", "quorate-group");
  }

  /// Read-only transactions need no session.
  @Test
  void transactionThatOnlyReadsIsConfirmed() {
    var one = reading("a", "k");
    var other = reading("b", "k");
    assertThat(done(commit(1, one, other)).getCommitted()).isTrue();
    done(put(0, "b", "k", "1"));
    assertThat(done(commit(1, one, other)).getCommitted()).isFalse();
  }

  @Test
  void preparedTransactionOfADeadNodeIsAborted() throws Exception {
    prepare(writing("b", "k", "lost"));
    assertThat(transactions(0)).hasSize(1);
    assertThat(timeOf(put(1, "b", "k", "plain"))).isBetween(SECOND, 5 * SECOND);
    assertThat(get(1, "b", "k")).isEqualTo("plain");
    assertNothingLeft();
  }

  @Test
  void whatWasReadStaysLockedUntilTheDecision() throws Exception {
    prepare(reading("b", "k"));
    assertThat(timeOf(put(1, "b", "k", "plain"))).isBetween(SECOND, 5 * SECOND);
  }

  @Test
  void decidedTransactionOfADeadNodeIsCommitted() throws Exception {
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    assertThat(get(1, "a", "k")).isEqualTo("1");
    var eventual = new Rpc.Metadata(false, Consistency.EVENTUAL, null, "b");
    assertThat(text(done(read(1, "k", eventual)))).isEmpty();
    var linearizable = read(1, "k", in("b"));
    assertThat(timeOf(linearizable)).isBetween(SECOND, 5 * SECOND);
    assertThat(text(linearizable.response())).isEqualTo("1");
    assertNothingLeft();
  }

  /// A reader has read one group before a transaction across groups, and the other group after it.
  @Test
  void halfOfATransactionIsNotConfirmed() throws Exception {
    var before = reading("b", "k");
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    var after = reading("a", "k");
    assertThat(isConfirmed(before, after)).isFalse();
  }

  /// Commits a transaction that only reads.
  private boolean isConfirmed(GroupPart.Builder... parts) {
    var request = CommitRequest.newBuilder();
    for (var part : parts) {
      request.addParts(part);
    }
    var method = "quorate.v1.Transactions/Commit";
    var answer = call(1, method, Rpc.Metadata.NONE, request.build(), CommitResponse.parser());
    return done(answer).getCommitted();
  }

  private void putAndDelete(String group, String key) {
    done(put(0, group, key, "1"));
    var request = DeleteRangeRequest.newBuilder().setKey(key(key)).build();
    done(call(0, "etcdserverpb.KV/DeleteRange", in(group), request, DeleteRangeResponse.parser()));
  }

  /// A key that was created and deleted again is a conflict, because it may have been in this group
  /// while another group confirmed its absence there.
  @Test
  void keyThatCameAndWentIsAConflictForAReader() {
    putAndDelete("a", "job");
    var single = reading("a", "job");
    var range = reading("a", "j");
    range.getReadsBuilder(0).setRangeEnd(key("k"));
    putAndDelete("a", "other");
    assertThat(isConfirmed(single, reading("b", "job"))).isTrue();
    assertThat(isConfirmed(range, reading("b", "job"))).isTrue();
    putAndDelete("a", "job");
    assertThat(isConfirmed(single, reading("b", "job"))).isFalse();
    assertThat(isConfirmed(range, reading("b", "job"))).isFalse();
  }

  @Test
  void compactionDoesNotHideAKeyThatCameAndWent() {
    done(put(0, "a", "stays", "1"));
    var present = reading("a", "stays");
    var absent = reading("a", "job");
    putAndDelete("a", "job");
    long revision = done(put(0, "a", "other", "1")).getHeader().getRevision();
    var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    done(call(1, "etcdserverpb.KV/Compact", in("a"), request, CompactionResponse.parser()));
    assertThat(isConfirmed(absent, reading("b", "job"))).isFalse();
    assertThat(isConfirmed(present, reading("b", "job"))).isTrue();
  }

  @Test
  void readsOfOneMomentAreConfirmed() {
    assertThat(isConfirmed(reading("a", "k"), reading("b", "k"))).isTrue();
  }

  @Test
  void waitingTransactionCanBeResolvedByHand() throws Exception {
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    var id = new TransactionId(PAXOS, session.number(), number);
    var request = ResolveTransactionRequest.newBuilder().setId(id.toString()).build();
    var method = "quorate.v1.Transactions/Resolve";
    var parser = ResolveTransactionResponse.parser();
    assertThat(done(call(2, method, Rpc.Metadata.NONE, request, parser)).getCommitted()).isTrue();
    assertThat(timeOf(read(1, "k", in("b")))).isLessThan(SECOND / 2);
    assertThat(done(call(2, method, Rpc.Metadata.NONE, request, parser)).getCommitted())
        .as("it is committed already")
        .isTrue();
    assertNothingLeft();
    var again = call(2, method, Rpc.Metadata.NONE, request, parser);
    scenario.until(again::isAnswered, SECOND);
    assertThat(again.error()).startsWith("5 quorate: transaction " + id + " is not prepared");
  }

  @Test
  void nodeCatchesUpBeforeItListsTransactions() throws Exception {
    prepare(writing("b", "k", "1"));
    assertThat(transactions(1)).hasSize(1);
    scenario.cutOff(world.host(1));
    world.run(10 * SECOND);
    assertThat(transactions(0)).isEmpty();
    assertThat(transactions(1)).as("without a leader, it can only tell what it knows").hasSize(1);
    scenario.reconnect(world.host(1));
    assertThat(transactions(1)).isEmpty();
  }

  @Test
  void participantIsDeletedAfterItsTransactions() throws Exception {
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    assertThat(timeOf(delete("b"))).isBetween(SECOND, 6 * SECOND);
    assertNothingLeft();
  }

  /// A group that was deleted and created again may have the same keys and revisions as before.
  @Test
  void readOfADeletedGroupIsAConflict() {
    done(put(1, "b", "k", "old"));
    var read = reading("b", "k");
    done(delete("b"));
    create("b", "zab");
    done(put(1, "b", "k", "new"));
    assertThat(done(commit(1, read.clone(), writing("a", "k", "old"))).getCommitted()).isFalse();
    assertThat(isConfirmed(read)).isFalse();
    assertThat(done(commit(1, reading("b", "k"), writing("a", "k", "new"))).getCommitted())
        .isTrue();
  }

  @Test
  void sessionEndsWithItsGroup() {
    done(delete("a"));
    create("a", "paxos");
    assertThat(errorOf(commit(0, writing("a", "k", "1"))))
        .startsWith("5 quorate: the session has ended");
  }

  @Test
  void transactionOfADeletedCoordinatorIsAborted() throws Exception {
    prepare(writing("b", "k", "lost"));
    done(delete("a"));
    assertThat(timeOf(put(1, "b", "k", "plain"))).isLessThan(5 * SECOND);
    assertNothingLeft();
  }

  /// The node that drives the commit crashes at any disk operation, or a quorum does.
  @Test
  void commitIsAtomicInSpiteOfCrashes() {
    int committed = 0;
    for (int operations = 0; operations < 30; operations++) {
      var value = String.valueOf(operations);
      var parts =
          new GroupPart.Builder[] {
            writing("a", "k", value), writing("b", "k", value), writing("default", "k", value)
          };
      if (operations % 2 == 0) {
        world.host(1).crashAfter(operations / 2, SimulatedDisk.Loss.EVERYTHING);
      } else {
        world.crashAt(world.operations() + operations, 1, SimulatedDisk.Loss.EVERYTHING);
      }
      var first = commit(1, parts);
      scenario.until(first::isAnswered, 200 * MILLISECOND);
      world.noCrash();
      world.hosts().forEach(host -> host.crashAfter(Integer.MAX_VALUE, SimulatedDisk.Loss.NOTHING));
      world.hosts().forEach(SimulatedHost::start);
      world.run(2 * SECOND);
      scenario.serve();
      var second = commit(2, number, parts);
      boolean isCommitted = done(second).getCommitted();
      assertThat(first.isDone() && !isCommitted).as("committed and aborted").isFalse();
      committed += isCommitted ? 1 : 0;
      var values = List.of(get(0, "a", "k"), get(0, "b", "k"), get(0, "default", "k"));
      assertThat(values.stream().distinct()).as("after %s operations", operations).hasSize(1);
      assertThat(values.getFirst().equals(value)).isEqualTo(isCommitted);
    }
    assertThat(committed).isPositive();
    assertNothingLeft();
  }

  // Wrong requests

  private String errorOf(PendingCall<?> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return String.valueOf(call.error());
  }

  @Test
  void wrongRequestsAreRefused() {
    assertThat(errorOf(commit(0))).isEqualTo("3 quorate: the transaction is empty");
    assertThat(errorOf(commit(0, writing("a", "k", "1"), writing("a", "l", "1"))))
        .isEqualTo("3 quorate: group a has two parts");
    assertThat(errorOf(commit(0, writing("a", "k", "1"), writing("none", "k", "1"))))
        .startsWith("9 quorate: there is no group \"none\"");
    assertThat(errorOf(commit(0, writing("b", "k", "1"), writing("default", "k", "1"))))
        .isEqualTo("3 quorate: the session must belong to group b, whose name comes first");
    var request = CommitRequest.newBuilder().addParts(writing("a", "k", "1")).build();
    var method = "quorate.v1.Transactions/Commit";
    assertThat(errorOf(call(0, method, Rpc.Metadata.NONE, request, CommitResponse.parser())))
        .startsWith("3 quorate: a transaction that writes needs the metadata quorate-session");
    var read = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key("a")));
    assertThat(errorOf(commit(0, GroupPart.newBuilder().setGroup("a").addWrites(read))))
        .startsWith("3 quorate: a transaction can only put, add and delete");
  }
}
