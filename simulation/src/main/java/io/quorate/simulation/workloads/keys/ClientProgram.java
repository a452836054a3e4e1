package io.quorate.simulation.workloads.keys;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Namespace;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.RegisteredKey;
import io.quorate.simulation.history.ClientWrites;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.KvRequest;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A program that uses the real Java client at random. It takes locks, writes, reads its writes,
/// watches and registers itself. Some of its calls are interrupted.
public final class ClientProgram {
  /// The namespace that keeps the keys of the [ClientProgram]s apart from the keys of other
  /// clients.
  static final Keys NAMESPACE = new Keys(bytes("z/"), bytes("z0"));

  static final View VIEW = View.DEFAULT.inside(new Namespace(NAMESPACE.key(), NAMESPACE.end()));

  private static final int MAX_OPEN_CALLS = 5;

  private final World world;
  private final Draw draw;
  private final SimulatedClient client;
  private final ClientTraffic traffic;
  private final LockUsers locks;
  private final ClientWrites writes;
  private final boolean usesEtcd;
  private final long leaseSeconds;
  private final double faultRate;
  private @Nullable Promise<Done> closing;

  ClientProgram(
      World world,
      Caller caller,
      Draw draw,
      KvHistory others,
      LockUsers locks,
      ClientWrites writes) {
    this.world = world;
    this.draw = draw;
    this.client = SimulatedClient.of(world, caller, draw.split());
    this.traffic = new ClientTraffic(world.timeline(), others);
    this.locks = locks;
    this.writes = writes;
    this.usesEtcd = draw.chance(0.3);
    this.leaseSeconds = draw.between(2, 4);
    this.faultRate = draw.magnitude(0.002, 0.1);
    client.network().tap(traffic);
    if (usesEtcd) {
      client.network().imitateEtcd();
    }
    if (draw.chance(0.5)) {
      // The program also registers a key, which keeps the lease of its locks alive. A lock key that
      // the client forgets to delete therefore stays, and the checks find it.
      client.call(
          VIEW,
          task ->
              RegisteredKey.begin(
                  task, bytes("service/" + draw.below(3)), claim(), RegisteredKey.AtExit.DELETE));
    }
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  SimulatedClient client() {
    return client;
  }

  ClientTraffic traffic() {
    return traffic;
  }

  boolean usesEtcd() {
    return usesEtcd;
  }

  Acquirable.Claim claim() {
    return new Acquirable.Claim(ByteString.EMPTY, leaseSeconds);
  }

  /// Draws the settings of a call.
  View view() {
    var view =
        VIEW.within((long) draw.magnitude(50 * MILLISECOND, 5 * SECOND))
            .retryingFor(draw.chance(0.3) ? draw.below(SECOND) : 0);
    return view.writingOnce(draw.chance(0.8));
  }

  /// Sometimes cancels a task, as an interrupt of its thread does.
  Task interruptible(Task task) {
    if (draw.chance(0.1)) {
      client.later((long) draw.magnitude(MILLISECOND / 10.0, SECOND), task::cancel);
    }
    return task;
  }

  void act() {
    if (draw.chance(faultRate)) {
      client.network().disturb(4 * SECOND);
    } else if (client.openCalls() >= MAX_OPEN_CALLS) {
      return;
    } else if (draw.chance(0.25)) {
      write();
    } else {
      locks.act(this);
    }
  }

  private void write() {
    var name = writes.begin();
    var put = PutRequest.newBuilder().setKey(bytes(name)).build();
    var view = view();
    client
        .call(view, task -> KeyValueCalls.put(interruptible(task), put))
        .handle(
            response -> {
              writes.onApplied(name);
              readBack(put.getKey());
            },
            why -> {
              switch (why.effect()) {
                case NONE -> writes.onRefused(name);
                case APPLIED -> writes.onApplied(name);
                case UNKNOWN -> {
                  if (view.writesOnce() && !usesEtcd) {
                    callAfter(name);
                  }
                }
              }
              world.coverage().record("write of the client fails with effect " + why.effect());
            });
  }

  /// Makes a further call after a write with an unknown outcome. That write must not take effect
  /// after the client's next write or linearizable read (K6).
  private void callAfter(String unknown) {
    var view = view().within(10 * SECOND);
    var key = bytes("later");
    var put = PutRequest.newBuilder().setKey(key).build();
    var later =
        draw.chance(0.5)
            ? client.call(view, task -> KeyValueCalls.put(task, put).map(PutResponse::getHeader))
            : client.call(
                view,
                task ->
                    KeyValueCalls.range(task, Keys.single(key).range().build())
                        .map(RangeResponse::getHeader));
    later.handle(
        header -> {
          writes.onFollowed(unknown, header.getRevision());
          world.coverage().record("call of the client follows a write with an unknown outcome");
        },
        why -> {});
  }

  /// Reads a written key back at a random node, and checks that a sequential read sees the client's
  /// own write (K5).
  private void readBack(ByteString key) {
    var view = view().reading(ReadLevel.SEQUENTIAL).only(draw.below(world.hosts().size()));
    client
        .call(view, task -> KeyValueCalls.range(task, Keys.single(key).range().build()))
        .handle(
            found ->
                check(
                    found.getCount() == 1,
                    "K5",
                    "a sequential client misses its write %s",
                    key.toStringUtf8()),
            why -> {});
  }

  /// Watches the keys that the other simulated clients write, and sometimes reads the events
  /// slowly.
  void watch(WatchHistory history) {
    watch(
        history.watch(
            new WatchHistory.Filter(new KvRequest.Keys("k", "k3"), true, true, false), 1));
  }

  private void watch(WatchHistory.Watcher seen) {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(bytes("k"))
            .setRangeEnd(bytes("k3"))
            .setStartRevision(seen.next())
            .build();
    var task = client.core().begin(View.DEFAULT);
    ResumingWatch.begin(
        task,
        create,
        new ResumingWatch.Listener() {
          @Override
          public Promise<Done> onEvents(List<Event> events) {
            seen.onEvents(KvWatchers.shown(events), events.getLast().getKv().getModRevision());
            return draw.chance(0.01) ? task.sleep(draw.delay(100 * MILLISECOND)) : Promise.done();
          }

          @Override
          public void onEnd(CallError why, long oldest) {
            check(!why.is(io.grpc.Status.Code.FAILED_PRECONDITION), "W5", "a watch ends: %s", why);
            if (oldest > 0) {
              seen.onCompacted(oldest);
            }
            client.later(draw.delay(SECOND), () -> watch(seen));
          }
        });
  }

  boolean isClosing() {
    return closing != null;
  }

  void close() {
    var closed = new Promise<Done>();
    closing = closed;
    client.close().forwardTo(closed);
  }

  /// Returns whether the program has closed its client, and no late request can still grant a
  /// lease.
  boolean isOver() {
    return closing != null && closing.hasEnded() && !client.network().hasLateRequest();
  }
}
