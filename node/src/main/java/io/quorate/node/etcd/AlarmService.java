package io.quorate.node.etcd;

import io.quorate.base.Bytes;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.command.Alarm;
import io.quorate.store.command.Command;
import io.quorate.store.request.Request.ChangeAlarm;
import java.util.List;
import java.util.Map;

/// etcd's `Alarm`: lists, raises and disarms alarms (etcd-M4, M5).
final class AlarmService {
  private final ServedGroup served;

  AlarmService(ServedGroup served) {
    this.served = served;
  }

  void addTo(Map<String, Rpc> rpcs) {
    rpcs.put("etcdserverpb.Maintenance/Alarm", this::alarm);
  }

  private void alarm(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var request = served.admit(metadata, bytes, ChangeAlarm::read, reply);
    if (request == null) {
      return;
    }
    switch (request.action()) {
      case GET -> served.afterBarrier(reply, () -> list(request.type(), reply));
      case ACTIVATE, DEACTIVATE ->
          served.propose(Command.Type.ALARM, metadata, request, bytes, served.replyTo(reply));
      case UNKNOWN -> answer(List.of(), reply);
    }
  }

  private void list(long type, Rpc.Reply reply) {
    var raised = served.store().alarms();
    answer(
        type == 0 ? raised : raised.stream().filter(alarm -> alarm.type() == type).toList(), reply);
  }

  private void answer(List<Alarm> alarms, Rpc.Reply reply) {
    reply.complete(served.response(served.store().revision(), Alarm.response(alarms)));
  }
}
