package io.quorate.simulation.workloads.admins;

import io.grpc.MethodDescriptor;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.alarm.Alarm;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// Something that an administrator can turn on and off, such as a role or a member.
///
/// @param group the group whose store shows the setting
/// @param turnOff also gets a store that has the setting
public record Setting(
    String name,
    String group,
    Predicate<KvStore> isOn,
    Function<Task, Promise<?>> turnOn,
    BiFunction<Task, KvStore, Promise<?>> turnOff) {
  private static final String NAME = "administered";
  private static final String URL = "http://administered:2380";

  /// An alarm of a type that forbids nothing.
  private static final Alarm ALARM = new Alarm(7, 7);

  public Promise<Done> turn(boolean on, Task task, KvStore store) {
    return (on ? turnOn.apply(task) : turnOff.apply(task, store)).map(_ -> Done.DONE);
  }

  public static Setting role() {
    return new Setting(
        "role",
        GroupEntry.DEFAULT,
        store -> store.policy().roles().containsKey(NAME),
        task ->
            change(
                task,
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(NAME).build()),
        (task, _) ->
            change(
                task,
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(NAME).build()));
  }

  public static Setting user() {
    return new Setting(
        "user",
        GroupEntry.DEFAULT,
        store -> store.policy().user(NAME) != null,
        task ->
            change(
                task,
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder().setName(NAME).setPassword(NAME).build()),
        (task, _) ->
            change(
                task,
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(NAME).build()));
  }

  public static Setting group(boolean deletesByForce) {
    var deletion = DeleteGroupRequest.newBuilder().setName(NAME).setForce(deletesByForce).build();
    return new Setting(
        deletesByForce ? "group that is deleted by force" : "group",
        GroupEntry.DEFAULT,
        store -> store.groups().named(NAME) != null,
        task ->
            change(
                task,
                GroupsGrpc.getCreateMethod(),
                CreateGroupRequest.newBuilder().setName(NAME).build()),
        (task, _) -> change(task, GroupsGrpc.getDeleteMethod(), deletion));
  }

  /// A learner whose node is never started.
  public static Setting member() {
    return new Setting(
        "member",
        GroupEntry.DEFAULT,
        store -> learnerIn(store) != 0,
        task ->
            change(
                task,
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder().addPeerURLs(URL).setIsLearner(true).build()),
        (task, store) ->
            change(
                task,
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(learnerIn(store)).build()));
  }

  private static long learnerIn(KvStore store) {
    var staying = store.plan().nodes(seat -> !seat.isLeaving());
    return store.directory().stream()
        .filter(entry -> entry.peerUrls().contains(URL) && staying.contains(entry.id()))
        .mapToLong(NodeEntry::id)
        .findAny()
        .orElse(0);
  }

  public static Setting alarm(String group) {
    return new Setting(
        "alarm",
        group,
        store -> store.alarms().raised().contains(ALARM),
        task -> alarm(task.inGroup(group), AlarmRequest.AlarmAction.ACTIVATE),
        (task, _) -> alarm(task.inGroup(group), AlarmRequest.AlarmAction.DEACTIVATE));
  }

  private static Promise<?> alarm(Task task, AlarmRequest.AlarmAction action) {
    var request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(ALARM.node())
            .setAlarmValue((int) ALARM.type())
            .build();
    return AdminSessions.ofGroup(task).change(task, MaintenanceGrpc.getAlarmMethod(), request);
  }

  private static <Q> Promise<?> change(Task task, MethodDescriptor<Q, ?> method, Q request) {
    return AdminSessions.ofCluster(task).change(task, method, request);
  }

  @Override
  public String toString() {
    return name;
  }
}
