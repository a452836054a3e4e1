package io.quorate.simulation.workloads.transactions;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.ChangeFeed;
import io.quorate.client.core.recipes.GroupVersion;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A program that keeps a copy of the transactions' keys with a feed. At the end of each batch, the
/// copy must have whole transactions, and equal the groups at the batch's read version (T10).
/// Sometimes the program restarts from its last batch, as after a crash.
final class FeedReader implements ChangeFeed.Listener {
  private final World world;
  private final SimulatedClient client;
  private final Draw draw;

  /// The keys of each group at `position`.
  private final Map<String, Map<String, KeyValue>> copy = new TreeMap<>();

  /// The events of the unfinished batch, by their group.
  private final Map<String, List<Event>> pending = new TreeMap<>();

  private ReadVersionResponse position = ReadVersionResponse.getDefaultInstance();
  private @Nullable Task running;
  private boolean isClosed;

  FeedReader(World world, SimulatedClient client, Draw draw, long end, Runnable onClosed) {
    this.world = world;
    this.client = client;
    this.draw = draw;
    client.later(
        end - world.timeline().now(),
        () -> {
          isClosed = true;
          client.close().whenEnded(onClosed);
        });
  }

  /// Reads all keys of the transactions at a read version.
  static Promise<Map<String, RangeResponse>> contentAt(
      SimulatedClient client, ReadVersionResponse version) {
    var content = new TreeMap<String, RangeResponse>();
    var request = TransactionBodies.ALL.range().build();
    var reads = new ArrayList<Promise<Done>>();
    GroupVersion.allOf(version)
        .forEach((group, state) ->
            reads.add(
                client
                    .call(View.DEFAULT.inGroup(group), task -> state.read(task, request))
                    .map(found -> {
                      content.put(group, found);
                      return Done.DONE;
                    })));
    return Promise.all(reads).map(done -> content);
  }

  /// Loads the keys at a new read version, and follows them from there.
  void begin() {
    if (isClosed) {
      return;
    }
    client
        .call(View.DEFAULT, task -> GroupVersion.request(task, SimulatedCluster.GROUPS))
        .then(version -> {
          position = version;
          return contentAt(client, version);
        })
        .handle(
            content -> {
              content.forEach((group, found) -> {
                var keys = new TreeMap<String, KeyValue>();
                found.getKvsList().forEach(each -> keys.put(each.getKey().toStringUtf8(), each));
                copy.put(group, keys);
              });
              resume();
            },
            why -> client.later(SECOND / 2, this::begin));
  }

  private void resume() {
    pending.clear();
    if (!isClosed) {
      long interval = (long) (draw.magnitude(50, 1_000) * MILLISECOND);
      running = client.core().begin(View.DEFAULT);
      var settings = new ChangeFeed.Settings(TransactionBodies.ALL, false, interval, null);
      ChangeFeed.begin(running, settings, GroupVersion.allOf(position), this);
    }
  }

  @Override
  public Promise<Done> onEvents(String group, List<Event> events) {
    pending.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(events);
    var taken = new Promise<Done>();
    if (draw.chance(0.05)) {
      world.coverage().record("feed resumed");
      requireNonNull(running).cancel();
      client.later(draw.delay(100 * MILLISECOND), this::resume);
    } else {
      client.later(draw.delay(MILLISECOND), () -> taken.complete(Done.DONE));
    }
    return taken;
  }

  @Override
  public Promise<Done> onBatchEnd(ReadVersionResponse version) {
    world.coverage().record("batch of a feed");
    var fed = new TreeMap<String, RangeResponse>();
    copy.forEach((group, keys) -> {
      pending.getOrDefault(group, List.of()).forEach(event -> apply(event, keys));
      var found = RangeResponse.newBuilder().addAllKvs(keys.values()).setCount(keys.size());
      fed.put(group, found.build());
    });
    pending.clear();
    position = version;
    TransactionBodies.checkMoment(fed, "the copy of a feed");
    if (isClosed) {
      return Promise.done();
    }
    return contentAt(client, version)
        .map(content -> {
          content.forEach((group, found) ->
              check(
                  found.getKvsList().equals(requireNonNull(fed.get(group)).getKvsList()),
                  "T10",
                  "a feed's copy of group %s differs from its read version %s",
                  group,
                  version.getText()));
          return Done.DONE;
        })
        .ended();
  }

  private static void apply(Event event, Map<String, KeyValue> keys) {
    var key = event.getKv().getKey().toStringUtf8();
    var before = keys.get(key);
    boolean isDelete = event.getType() == Event.EventType.DELETE;
    check(
        isDelete
            ? before != null
            : event.getKv().getVersion() == (before == null ? 1 : before.getVersion() + 1),
        "T10",
        "a feed has skipped or repeated a change of %s",
        key);
    if (isDelete) {
      keys.remove(key);
    } else {
      keys.put(key, event.getKv());
    }
  }

  @Override
  public void onInterruption(CallError why) {}

  @Override
  public void onEnd(CallError why, long oldest) {
    world.coverage().record("feed ended");
    client.later(SECOND / 10, this::begin);
  }
}
