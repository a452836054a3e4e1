package io.quorate.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchResponse;
import io.quorate.base.Bytes;
import io.quorate.node.Rpc;
import io.quorate.node.StreamRpc;
import io.quorate.store.request.Outcome;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The process of a client, which has a clock of its own and may pause without noticing. Meanwhile,
/// responses and timers wait.
final class ClientProcess {
  private static final long SECOND = 1_000_000_000;

  private final World<Outcome> world;
  private final Caller caller;
  private final Draw draw;
  private final SimulatedClock clock;
  private long pausedUntil;
  private long lastLateArrival;

  ClientProcess(World<Outcome> world, Caller caller, Draw draw) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.clock = new SimulatedClock(world.timeline()::now);
    clock.drift(draw.between(-Profile.MAX_DRIFT_PPM, Profile.MAX_DRIFT_PPM));
  }

  SimulatedClock clock() {
    return clock;
  }

  boolean isPaused() {
    return pausedUntil > world.timeline().now();
  }

  /// Whether a delayed request is under way, or has had less than a second to take effect.
  boolean hasLateRequest() {
    return world.timeline().now() < lastLateArrival + SECOND;
  }

  void pause(long nanos) {
    pausedUntil = world.timeline().now() + nanos;
  }

  void later(long delay, Runnable action) {
    world.timeline().in(delay, () -> whenAwake(action));
  }

  private void whenAwake(Runnable action) {
    if (isPaused()) {
      world.timeline().at(pausedUntil, () -> whenAwake(action));
    } else {
      action.run();
    }
  }

  /// Handles what a node sends now.
  private void receive(SimulatedHost<Outcome> from, Runnable action) {
    world.timeline().at(from.trueTime(), () -> whenAwake(action));
  }

  /// Calls any node. A request may arrive after the client has given up.
  ///
  /// @param method service and method, such as `KV/Put` of etcd's API or `quorate.v1.Queues/Await`
  /// @param otherwise takes an error, after which the outcome is unknown
  <T> void call(
      String method,
      MessageLite request,
      Parser<T> parser,
      Consumer<T> then,
      Consumer<String> otherwise) {
    call(method, Rpc.Metadata.NONE, request, parser, then, otherwise);
  }

  <T> void call(
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Parser<T> parser,
      Consumer<T> then,
      Consumer<String> otherwise) {
    var host = draw.pick(world.hosts());
    var reply =
        new Rpc.Reply() {
          private boolean isOver;

          @Override
          public void complete(Bytes response) {
            var answer = parse(parser, response);
            receive(host, () -> end(() -> then.accept(answer)));
          }

          @Override
          public void fail(int code, String text) {
            receive(host, () -> end(() -> otherwise.accept(text)));
          }

          void end(Runnable action) {
            if (!isOver) {
              isOver = true;
              action.run();
            }
          }
        };
    long delay = draw.chance(0.05) ? draw.delay(SECOND) : 0;
    if (delay > 0) {
      lastLateArrival = Math.max(lastLateArrival, world.timeline().now() + delay);
    }
    world.timeline().in(delay, () -> caller.call(host, fullName(method), metadata, request, reply));
    later(
        draw.delay(draw.chance(0.1) ? SECOND / 20 : SECOND),
        () -> reply.end(() -> otherwise.accept("no answer")));
  }

  private static String fullName(String method) {
    return method.startsWith("quorate.") ? method : "etcdserverpb." + method;
  }

  /// Sends one request to any node, on a stream.
  <T> void stream(String method, MessageLite request, Parser<T> parser, Consumer<T> then) {
    var host = draw.pick(world.hosts());
    caller.open(
        host,
        method,
        request,
        () ->
            new StreamRpc.Responses() {
              @Override
              public void requestNext() {}

              @Override
              public boolean isReady() {
                return true;
              }

              @Override
              public void send(Bytes response) {
                var answer = parse(parser, response);
                receive(host, () -> then.accept(answer));
              }

              @Override
              public void complete() {}

              @Override
              public void fail(int code, String text) {}
            },
        StreamRpc.Requests::onEnd);
  }

  private static <T> T parse(Parser<T> parser, Bytes response) {
    try {
      return parser.parseFrom(response.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Watches at any node until the first event, or until the watch is cancelled.
  ///
  /// @param then takes the revision of the event; 0 if the watch is cancelled
  /// @return null if the node is down
  @Nullable WatchCall watch(WatchCreateRequest.Builder create, LongConsumer then) {
    var host = draw.pick(world.hosts());
    var node = host.node();
    if (node == null || node.isAwaitingAdmission()) {
      return null;
    }
    var call =
        new WatchCall(caller, world.trace(), host, node) {
          @Override
          void take(WatchResponse response) {
            if (response.getEventsCount() > 0) {
              long revision = response.getEvents(0).getKv().getModRevision();
              receive(host, () -> then.accept(revision));
            } else if (response.getCanceled()) {
              receive(host, () -> then.accept(0));
            }
          }
        };
    call.open(create);
    return call;
  }
}
