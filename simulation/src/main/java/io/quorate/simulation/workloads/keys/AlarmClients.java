package io.quorate.simulation.workloads.keys;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmRequest.AlarmAction;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AlarmType;
import io.quorate.api.DefragmentRequest;
import io.quorate.simulation.history.AlarmHistory;
import io.quorate.simulation.history.AlarmHistory.Alarm;
import io.quorate.simulation.history.AlarmHistory.Kind;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Clients that raise alarms, and an operator who lists alarms, defragments and disarms them.
final class AlarmClients {
  private final World world;
  private final KvClients clients;
  private final Caller caller;
  private final Draw draw;
  private final AlarmHistory history;

  AlarmClients(World world, Caller caller, KvClients clients, Draw draw, AlarmHistory history) {
    this.world = world;
    this.clients = clients;
    this.caller = caller;
    this.draw = draw;
    this.history = history;
  }

  /// Sends requests between two times, with random intervals around `gap` nanoseconds.
  void begin(long gap, long from, long until) {
    world.timeline().repeat(from, until, () -> draw.delay(gap), this::act);
  }

  private void act() {
    var host = draw.pick(world.hosts());
    int choice = draw.below(100);
    if (choice < 25) {
      raise(
          host,
          new Alarm(
              draw.pick(world.hosts()).id(), draw.chance(0.7) ? Kind.NO_SPACE : Kind.CORRUPT));
    } else if (choice < 40) {
      compact(host);
    } else if (choice < 55) {
      defragmentAll();
    } else {
      endAll(host);
    }
  }

  private void raise(SimulatedHost host, Alarm alarm) {
    var change = history.onRaise(alarm, host.trueTime());
    call(
        host,
        AlarmAction.ACTIVATE,
        alarm,
        answer -> change.onAnswer(host.trueTime(), answer.getHeader().getRevision()));
  }

  /// Compacts the whole history.
  void compact(SimulatedHost host) {
    call(
        host,
        AlarmAction.GET,
        null,
        answer -> clients.compact(host, answer.getHeader().getRevision(), true));
  }

  /// Defragments every node.
  void defragmentAll() {
    for (var host : world.hosts()) {
      caller.call(
          host, "Maintenance/Defragment", DefragmentRequest.getDefaultInstance(), answer -> {});
    }
  }

  /// Disarms all active alarms.
  void endAll(SimulatedHost host) {
    call(
        host,
        AlarmAction.GET,
        null,
        answer -> {
          for (var raised : answer.getAlarmsList()) {
            var kind = raised.getAlarm() == AlarmType.CORRUPT ? Kind.CORRUPT : Kind.NO_SPACE;
            var alarm = new Alarm(raised.getMemberID(), kind);
            if (history.isNodesOwn(alarm)) {
              world.coverage().record("alarm raised by a full node");
            }
            history.onListed(alarm, answer.getHeader().getRevision());
            end(host, alarm);
          }
        });
  }

  private void end(SimulatedHost host, Alarm alarm) {
    var change = history.onDisarm(alarm, host.trueTime());
    call(
        host,
        AlarmAction.DEACTIVATE,
        alarm,
        answer -> {
          change.onAnswer(host.trueTime(), answer.getHeader().getRevision());
          world.coverage().record("alarm ended");
        });
  }

  /// Sends an alarm request to a node.
  ///
  /// @param of the node and the kind of the alarm, or null for all alarms
  private void call(
      SimulatedHost host, AlarmAction action, @Nullable Alarm of, Consumer<AlarmResponse> then) {
    var request = AlarmRequest.newBuilder().setAction(action);
    if (of != null) {
      request
          .setMemberID(of.node())
          .setAlarm(of.kind() == Kind.CORRUPT ? AlarmType.CORRUPT : AlarmType.NOSPACE);
    }
    caller.call(
        host,
        "Maintenance/Alarm",
        request.build(),
        response -> {
          try {
            then.accept(AlarmResponse.parseFrom(response.asByteBuffer()));
          } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
          }
        });
  }
}
