package io.quorate.simulation.workloads.keys;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.AlarmHistory.Kind;
import io.quorate.simulation.history.KvAnswer;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.KvRequest;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Key-value clients. They send the requests of [KvRequests] to any node with different timeouts,
/// retry without an answer, and record the answers.
public final class KvClients {
  private static final long MILLISECOND = 1_000_000;

  /// How long a client waits for an answer. This is longer than any request timeout of a node.
  private static final long PATIENCE = 20_000 * MILLISECOND;

  private static final int ATTEMPTS = 4;

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final KvHistory history;
  private final KvRequests requests;
  private final WatchHistory watched;

  private boolean compacts = true;
  private int calls;
  private boolean retries = true;

  public KvClients(
      World world,
      Caller caller,
      Draw draw,
      KvHistory history,
      KvRequests requests,
      WatchHistory watched) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.history = history;
    this.requests = requests;
    this.watched = watched;
  }

  /// From now on, these clients do not compact.
  void neverCompact() {
    compacts = false;
  }

  /// Sends requests between two times, with random intervals around `gap` nanoseconds.
  public void begin(long gap, long from, long until) {
    world.timeline().repeat(from, until, () -> draw.delay(gap), this::act);
  }

  /// Returns the keys that are never written in the same transaction as another key.
  List<String> singleKeys() {
    return requests.singleKeys();
  }

  /// Stops repeating calls that get no answer. Without this, the calls that were lost with a
  /// crashed node would put load on the healed cluster.
  void stopRetries() {
    retries = false;
  }

  /// The number of open calls.
  int open() {
    return calls;
  }

  /// Reads all keys at every node.
  void readAll() {
    world.intactHosts().forEach(host -> askOnce(host, KvRequests::all, answer -> {}));
  }

  private void act() {
    if (requests.drawsSingle()) {
      actOnSingle(requests.singleKey());
    } else {
      actOnShared(requests.sharedKey());
    }
  }

  private void actOnSingle(String key) {
    int choice = draw.below(100);
    if (choice < 35) {
      ask(() -> KvRequest.of(requests.put(key)));
    } else if (choice < 65) {
      ask(() -> requests.get(key));
    } else if (choice < 77) {
      ask(() -> KvRequest.of(requests.delete(key)));
    } else {
      swap(key);
    }
  }

  private void actOnShared(String key) {
    int choice = draw.below(100);
    if (choice < 20) {
      ask(() -> KvRequest.of(requests.put(key)));
    } else if (choice < 30) {
      ask(() -> requests.get(key));
    } else if (choice < 42) {
      ask(requests::ranged);
    } else if (choice < 47) {
      ask(requests::readOld);
    } else if (choice < 52) {
      ask(requests::reads);
    } else if (choice < 60) {
      ask(() -> KvRequest.of(requests.delete(key)));
    } else if (choice < 63) {
      ask(requests::deleteSome);
    } else if (choice < 75) {
      swap(key);
    } else if (choice < 98) {
      askOnce(anyHost(), requests::readShared, found -> ask(() -> requests.transaction(found)));
    } else if (compacts) {
      boolean physical = requests.physically();
      compact(anyHost(), requests.compaction(), physical);
    }
  }

  /// Reads a key, and then writes it on the condition that nobody has changed it since the read.
  private void swap(String key) {
    askOnce(anyHost(), () -> requests.get(key), found -> ask(() -> requests.swap(key, found)));
  }

  private SimulatedHost anyHost() {
    return draw.pick(world.hosts());
  }

  private void ask(Supplier<KvRequest> drawn) {
    ask(anyHost(), drawn, 1, ATTEMPTS, answer -> {});
  }

  private void askOnce(SimulatedHost host, Supplier<KvRequest> drawn, Consumer<KvAnswer> then) {
    ask(host, drawn, 1, 1, then);
  }

  /// Calls a node, and possibly another one if there is no answer. The retry is a separate request,
  /// because the first one may still take effect.
  ///
  /// @param attempt number of the attempt, from 1
  private void ask(
      SimulatedHost host,
      Supplier<KvRequest> drawn,
      int attempt,
      int most,
      Consumer<KvAnswer> then) {
    if (!host.takesCalls()) {
      return;
    }
    host.onLoop(() -> {
      var request = drawn.get();
      var call = history.begin(host.trueTime(), host.run(), request);
      var method = KvWire.method(request);
      call(
          host,
          method,
          KvWire.metadata(request),
          KvWire.message(request),
          new Reply() {
            @Override
            public void onResponse(Bytes response) throws InvalidProtocolBufferException {
              var answer = KvWire.answer(request, response);
              call.onAnswer(host.trueTime(), answer);
              if (KvWire.servingNode(response) != host.nodeId()) {
                call.onForwarded();
              }
              requests.onRevision(answer.revision());
              if (attempt > 1) {
                world.coverage().record("answer to a second attempt");
              }
              then.accept(answer);
            }

            @Override
            public void onFailure(boolean certainly, @Nullable Kind alarm) {
              if (certainly) {
                call.onRefusal(host.trueTime(), alarm);
              }
              if (attempt < most && retries && draw.chance(0.5)) {
                world
                    .timeline()
                    .in(
                        draw.delay(20 * MILLISECOND),
                        () -> ask(anyHost(), drawn, attempt + 1, most, then));
              }
            }
          });
    });
  }

  /// An open call. It ends with an answer or a timeout.
  private final class Waiting {
    private boolean over;

    Waiting() {
      calls++;
    }

    /// Ends the call, and returns false if it had already ended.
    boolean end() {
      boolean was = over;
      over = true;
      calls -= was ? 0 : 1;
      return !was;
    }
  }

  /// Handles the outcome of a key-value call.
  private interface Reply {
    /// Handles a successful response. The exception is declared only because the parser requires
    /// it; a response is always valid.
    void onResponse(Bytes response) throws InvalidProtocolBufferException;

    /// Handles an error or a timeout.
    ///
    /// @param certainly whether it is certain that the call never takes effect
    /// @param alarm the alarm that caused the refusal, or null
    void onFailure(boolean certainly, @Nullable Kind alarm);
  }

  private void call(
      SimulatedHost host, String method, Rpc.Metadata metadata, MessageLite request, Reply reply) {
    var waiting = new Waiting();
    world.trace().line(() -> "node %s receives %s".formatted(host, method));
    // Each call gets a timeout, because a node that crashes never answers.
    world
        .timeline()
        .in(
            draw.chance(0.9) ? PATIENCE : draw.delay(200 * MILLISECOND),
            () -> {
              if (waiting.end()) {
                reply.onFailure(false, null);
              }
            });
    caller.callOnLoop(
        host,
        "etcdserverpb.KV/" + method,
        metadata,
        request,
        Rpc.Reply.of(
            response -> {
              if (!waiting.end()) {
                return;
              }
              world.trace().line(() -> "node %s answers %s".formatted(host, method));
              try {
                reply.onResponse(response);
              } catch (InvalidProtocolBufferException e) {
                throw new ViolationException(
                    "api", "no answer to " + method + ": " + e.getMessage());
              }
            },
            error -> {
              if (waiting.end()) {
                world
                    .trace()
                    .line(() -> "node %s fails %s: %s".formatted(host, method, error.text()));
                if (error.text().equals(Failure.COMPACTED.text())) {
                  world.coverage().record("read of a compacted revision");
                }
                var alarm = alarmIn(error.text());
                if (alarm != null) {
                  world.coverage().record("refused for the alarm " + alarm);
                }
                reply.onFailure(isCertain(error.code().number(), error.text()), alarm);
              }
            }));
  }

  /// Whether an error means that the request had no effect. All errors do, except those for an
  /// unknown outcome and the one for a response that was too large.
  private static boolean isCertain(int code, String text) {
    return code != Code.UNAVAILABLE.number()
        && !text.equals(Failure.WRITTEN_BUT_RESPONSE_TOO_LARGE.text());
  }

  private static @Nullable Kind alarmIn(String text) {
    if (text.equals(Failure.NO_SPACE.text())) {
      return Kind.NO_SPACE;
    }
    return text.equals(Failure.CORRUPT.text()) ? Kind.CORRUPT : null;
  }

  /// Compacts up to a revision.
  ///
  /// @param physical whether the response waits for the removal
  void compact(SimulatedHost host, long revision, boolean physical) {
    if (!host.takesCalls()) {
      return;
    }
    watched.onCompaction(revision);
    var request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    host.onLoop(() ->
        call(
            host,
            "Compact",
            Rpc.Metadata.NONE,
            request,
            new Reply() {
              @Override
              public void onResponse(Bytes response) throws InvalidProtocolBufferException {
                requests.onRevision(
                    CompactionResponse.parseFrom(response.asByteBuffer())
                        .getHeader()
                        .getRevision());
                world.coverage().record(physical ? "physical compaction" : "compaction");
              }

              @Override
              public void onFailure(boolean certainly, @Nullable Kind alarm) {}
            }));
  }
}
