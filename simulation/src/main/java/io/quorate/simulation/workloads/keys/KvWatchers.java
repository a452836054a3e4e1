package io.quorate.simulation.workloads.keys;

import com.google.protobuf.ByteString;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchCreateRequest.FilterType;
import io.quorate.api.WatchProgressRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.node.Node;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.history.WatchHistory.Filter;
import io.quorate.simulation.history.WatchHistory.KeyEvent;
import io.quorate.simulation.workloads.WatchCall;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Watching clients. They start at any revision, read quickly or slowly, request progress
/// notifications, and move to another node at random or after a failure. They record all events.
final class KvWatchers {
  private static final long MILLISECOND = 1_000_000;
  private static final String ALL = "\0";

  /// The maximum number of bytes that a forwarded watch stream may have in flight to a client that
  /// has stopped reading.
  private static final long FORWARDED_WINDOW = 256 << 10;

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final WatchHistory history;
  private final List<Client> clients = new ArrayList<>();

  /// The instance of the node that is being observed on each host. Each restart creates a new
  /// instance.
  private final Map<Long, Node<Outcome>> observed = new TreeMap<>();

  private boolean restless = true;

  KvWatchers(World world, Caller caller, Draw draw, WatchHistory history) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.history = history;
  }

  /// Starts some watching clients.
  void begin() {
    int count = 1 + draw.below(4);
    for (int i = 0; i < count; i++) {
      var client = new Client(subject(), draw.chance(0.4) ? 1 : 1 + draw.below(40));
      clients.add(client);
      client.later(draw.delay(500 * MILLISECOND), client::connect);
    }
    observe();
  }

  private Filter subject() {
    var keys =
        draw.chance(0.4)
            ? Keys.one(draw.pick(List.of("k0", "k1", "s0")))
            : draw.chance(0.5) ? new Keys("k", "k3") : null;
    boolean puts = !draw.chance(0.15);
    boolean deletes = !puts || !draw.chance(0.15);
    return new Filter(keys, puts, deletes, draw.chance(0.5));
  }

  /// Keeps an observer, which gets all events, on every node. A node gets a new observer after each
  /// restart.
  private void observe() {
    for (var host : world.hosts()) {
      var node = host.node();
      if (node != null
          && !node.isAwaitingAdmission()
          && !node.equals(observed.put(host.id(), node))) {
        new Observer(host, node).open();
      }
    }
    world.timeline().in(20 * MILLISECOND, this::observe);
  }

  /// From now on, all clients read quickly and change nodes only after failures.
  void calmDown() {
    restless = false;
    for (var client : clients) {
      client.readOn();
    }
  }

  /// Requests progress notifications for all clients.
  void askForProgress() {
    clients.forEach(Client::askForProgress);
  }

  /// Whether a client has not yet seen all events up to a revision.
  boolean isAnyBehind(long revision) {
    return clients.stream().anyMatch(client -> client.seen.next() <= revision);
  }

  static List<KeyEvent> shown(List<Event> events) {
    var shown = new ArrayList<KeyEvent>();
    for (var event : events) {
      var kv = event.getKv();
      boolean deleted = event.getType() == Event.EventType.DELETE;
      shown.add(
          new KeyEvent(
              kv.getModRevision(),
              kv.getKey().toStringUtf8(),
              deleted ? null : kv.getValue().toStringUtf8(),
              event.hasPrevKv() ? event.getPrevKv().getValue().toStringUtf8() : null));
    }
    return shown;
  }

  private static boolean isRefusedForMemory(WatchResponse response) {
    return response.getCancelReason().contains("code = ResourceExhausted");
  }

  /// Watches all keys on one node, and so observes everything that the node applies until it
  /// restarts.
  private final class Observer extends WatchCall {
    private WatchHistory.@Nullable Watcher seen;

    Observer(SimulatedHost host, Node<Outcome> node) {
      super(caller, world.trace(), host, node);
    }

    void open() {
      open(creationOf(Filter.EVERYTHING));
    }

    @Override
    protected void take(WatchResponse response) {
      if (isRefusedForMemory(response)) {
        tell(StreamRpc.Requests::onCancel);
        observed.remove(host.id());
      } else if (response.getCreated()) {
        seen = history.watch(Filter.EVERYTHING, response.getHeader().getRevision() + 1);
      } else if (seen != null && response.getCanceled()) {
        // the node has skipped events by installing a snapshot, so this watch ends and the node
        // gets a new one
        over = true;
        observed.remove(host.id());
      } else if (seen != null) {
        seen.onEvents(shown(response.getEventsList()), response.getHeader().getRevision());
      }
    }
  }

  private static WatchCreateRequest.Builder creationOf(Filter subject) {
    var keys = subject.keys();
    var from = keys == null ? ALL : keys.from();
    var to = keys == null ? ALL : keys.to();
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(from))
            .setPrevKv(subject.previous());
    if (to != null) {
      request.setRangeEnd(ByteString.copyFromUtf8(to));
    }
    if (!subject.puts()) {
      request.addFilters(FilterType.NOPUT);
    }
    if (!subject.deletes()) {
      request.addFilters(FilterType.NODELETE);
    }
    return request;
  }

  /// A client that watches through any node.
  private final class Client {
    private final Filter subject;
    private final WatchHistory.Watcher seen;
    private @Nullable Through stream;

    Client(Filter subject, long from) {
      this.subject = subject;
      this.seen = history.watch(subject, from);
    }

    void later(long delay, Runnable action) {
      world.timeline().in(delay, action);
    }

    /// Starts or continues the watch at another node.
    void connect() {
      var host = draw.pick(world.hosts());
      var node = host.node();
      if (node == null || node.isAwaitingAdmission()) {
        later(draw.delay(100 * MILLISECOND), this::connect);
        return;
      }
      if (stream != null) {
        world.coverage().record("watch continued at another node");
      }
      var through = new Through(host, node, this);
      stream = through;
      through.open(
          creationOf(subject).setStartRevision(seen.next()).setProgressNotify(draw.chance(0.5)));
      act();
    }

    /// Lets the client take a random action periodically, and reconnects it when its node has gone.
    private void act() {
      var through = stream;
      later(
          draw.delay(150 * MILLISECOND),
          () -> {
            if (through != stream || through == null) {
              return;
            } else if (!through.isUp()) {
              later(draw.delay(100 * MILLISECOND), this::connect);
              return;
            } else if (restless) {
              act(through);
            }
            if (stream == through) {
              act();
            }
          });
    }

    private void act(Through through) {
      int choice = draw.below(20);
      if (choice < 3) {
        askForProgress();
      } else if (choice < 5) {
        through.ready = false;
        later(draw.delay(400 * MILLISECOND), this::readOn);
      } else if (choice == 5) {
        leave();
      }
    }

    private void leave() {
      var through = stream;
      if (through != null) {
        through.tell(StreamRpc.Requests::onCancel);
        later(
            draw.delay(20 * MILLISECOND),
            () -> {
              through.over = true;
              connect();
            });
      }
    }

    void readOn() {
      var through = stream;
      if (through != null && !through.ready) {
        world.coverage().record("watch of a slow client");
        through.ready = true;
        through.unreadBytes = 0;
        through.tell(StreamRpc.Requests::onReady);
      }
    }

    void askForProgress() {
      if (stream != null) {
        stream.ask(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
      }
    }

    /// Records the events, progress notification or cancellation in a response of the current watch
    /// stream.
    void take(WatchResponse response) {
      long revision = response.getHeader().getRevision();
      if (response.getCompactRevision() > 0) {
        world.coverage().record("watch of a compacted revision");
        seen.onCompacted(response.getCompactRevision());
        leave();
      } else if (isRefusedForMemory(response)) {
        world.coverage().record("watch refused for lack of memory");
        leave();
      } else if (response.getEventsCount() > 0) {
        seen.onEvents(shown(response.getEventsList()), revision);
      } else if (!response.getCreated()) {
        world
            .coverage()
            .record(
                response.getWatchId() == -1
                    ? "requested progress notification"
                    : "periodic progress notification");
        seen.onProgress(revision);
      }
    }
  }

  private final class Through extends WatchCall {
    private final Client client;

    /// The bytes of the events that have arrived since the client stopped reading.
    private long unreadBytes;

    Through(SimulatedHost host, Node<Outcome> node, Client client) {
      super(caller, world.trace(), host, node);
      this.client = client;
    }

    @Override
    protected void take(WatchResponse response) {
      if (!ready && response.getEventsCount() > 0) {
        boolean isForwarded = response.getHeader().getMemberId() != host.nodeId();
        if (unreadBytes >= (isForwarded ? FORWARDED_WINDOW : 0)) {
          throw new ViolationException("W7", "a client that reads nothing received events");
        }
        unreadBytes += response.getSerializedSize();
      }
      if (client.stream == this) {
        client.take(response);
      }
    }
  }
}
