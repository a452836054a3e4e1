package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.RangeFollower;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the Java client sees after an early answer. The driver's node is cut off at that moment, so
/// the groups apply the transaction only seconds later.
class EarlyCommitTest extends TransactionScenario {
  private static final View IN_B = View.DEFAULT.inGroup("b").only(2);

  private final RangeRequest all =
      RangeRequest.newBuilder().setKey(key("a")).setRangeEnd(key("z")).build();
  private final List<String> heard = new ArrayList<>();
  private SimulatedClient client;

  private final class Listener implements RangeFollower.Listener, ResumingWatch.Listener {
    @Override
    public Promise<Done> onChanges(List<Event> changes) {
      changes.forEach(each -> heard.add(each.getKv().getValue().toStringUtf8()));
      return Promise.done();
    }

    @Override
    public Promise<Done> onEvents(List<Event> events) {
      return onChanges(events);
    }

    @Override
    public void onCurrent(boolean isCurrent) {}

    @Override
    public void onFailure(CallError why) {
      heard.add(why.toString());
    }

    @Override
    public void onEnd(CallError why, long oldest) {
      onFailure(why);
    }
  }

  @BeforeEach
  void connect() {
    scenario.lead(world.host(1), PAXOS);
    scenario.lead(world.host(1), ZAB);
    delayMessages(20 * MILLISECOND);
    client = scenario.client(world.hosts());
  }

  private <T> T result(Promise<T> promise) {
    var results = new ArrayList<T>();
    promise.handle(results::add, why -> heard.add(why.toString()));
    scenario.until(promise::hasEnded, 20 * SECOND);
    assertThat(results).as("the result, beside %s", heard).hasSize(1);
    return results.getFirst();
  }

  private void commitEarly() {
    var transaction = new BufferedTransaction();
    var put = PutRequest.newBuilder().setKey(key("k")).setValue(key("early")).build();
    transaction.put("a", put);
    transaction.put("b", put);
    assertThat(result(client.call(View.DEFAULT.only(0).committingEarly(), transaction::commit)))
        .isTrue();
    scenario.cutOff(world.host(0));
    world.run(SECOND / 2);
    assertThat(transaction.revisions()).isEmpty();
    assertThat(scenario.store(world.host(2), ZAB).revision()).isOne();
  }

  @Test
  void sequentialReadWaitsForTheCommitAndKeepsTheHistory() {
    commitEarly();
    var history = client.core().group("b").history();

    var found =
        result(
            client.call(
                IN_B.reading(ReadLevel.SEQUENTIAL), task -> KeyValueCalls.range(task, all)));

    assertThat(text(found)).isEqualTo("early");
    assertThat(client.core().group("b").history()).isSameAs(history);
  }

  @Test
  void localViewOfAnyClientHasTheCommitAfterASync() {
    var other = scenario.client(world.hosts());
    var view = RangeFollower.begin(other.core().begin(IN_B), all, 60 * SECOND, new Listener());
    result(view.loaded());
    commitEarly();

    result(other.call(IN_B, view::sync));

    assertThat(heard).containsExactly("early");
  }

  @Test
  void ownLocalViewIsNotCurrentWithoutTheCommit() {
    var view = RangeFollower.begin(client.core().begin(IN_B), all, SECOND, new Listener());
    result(view.loaded());
    commitEarly();

    world.run(SECOND);
    assertThat(view.isCurrent()).isFalse();

    world.run(5 * SECOND);
    assertThat(view.isCurrent()).isTrue();
    assertThat(heard).containsExactly("early");
  }

  @Test
  void newWatchBeginsAfterTheCommit() {
    commitEarly();
    var create = WatchCreateRequest.newBuilder().setKey(key("k")).build();

    result(ResumingWatch.begin(client.core().begin(IN_B), create, new Listener()).begun());
    done(put(1, "b", "k", "later"));
    world.run(SECOND);

    assertThat(heard).containsExactly("later");
  }
}
