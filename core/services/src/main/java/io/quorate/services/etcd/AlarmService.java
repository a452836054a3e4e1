package io.quorate.services.etcd;

import io.quorate.api.MaintenanceGrpc;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.request.Request.ChangeAlarm;
import java.util.List;

/// etcd's `Alarm`: lists, raises and disarms alarms (etcd-M4, M5).
final class AlarmService {
  static final MethodTable<AlarmService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  MaintenanceGrpc.getAlarmMethod(),
                  ChangeAlarm::read,
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  call ->
                      switch (call.request().action()) {
                        case GET -> call.keys().demand();
                        case DEACTIVATE -> Right.OWNER.of(call);
                        case ACTIVATE, UNKNOWN -> Demand.ROOT;
                      })
              .at("maintenance/alarm")
              .whileFollowing()
              .unaryWithBytes(AlarmService::alarm));

  private final ServedGroup served;

  AlarmService(ServedGroup served) {
    this.served = served;
  }

  private void alarm(Rpc.Metadata metadata, ChangeAlarm request, Bytes bytes, Rpc.Reply reply) {
    switch (request.action()) {
      case GET -> served.afterBarrier(reply, () -> list(request.type(), reply));
      case ACTIVATE, DEACTIVATE ->
          served.propose(Alarms.CHANGE, metadata, request, bytes, served.replyTo(reply));
      case UNKNOWN -> answer(List.of(), reply);
    }
  }

  private void list(long type, Rpc.Reply reply) {
    var raised = served.store().alarms().raised();
    answer(
        type == 0 ? raised : raised.stream().filter(alarm -> alarm.type() == type).toList(), reply);
  }

  private void answer(List<Alarm> alarms, Rpc.Reply reply) {
    reply.complete(served.response(served.store().revision(), Alarm.response(alarms)));
  }
}
