package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.admins.Setting;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.session.Sessions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// With default settings, a change of users, roles, groups, members or alarms by the Java client
/// takes effect once, and never after it has failed.
class LateChangeTest extends ClientScenario {
  private static final View VIEW = View.DEFAULT;
  private static final long DELAY = 12 * SECOND;

  /// Leaves the client with an idle session and a connection, so that only its change is delayed.
  @BeforeEach
  void openSession() {
    result(
        other.call(
            VIEW,
            task ->
                change(
                    task,
                    GroupsGrpc.getCreateMethod(),
                    CreateGroupRequest.newBuilder().setName("a").build())));
    result(addRole(client, VIEW, "guest"));
    result(
        client.call(
            VIEW, task -> alarm(task, AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE)));
  }

  private static <Q, A> Promise<A> change(Task task, MethodDescriptor<Q, A> method, Q request) {
    return AdminSessions.ofCluster(task).change(task, method, request);
  }

  private static Promise<?> addRole(SimulatedClient by, View view, String name) {
    var request = AuthRoleAddRequest.newBuilder().setName(name).build();
    return by.call(view, task -> change(task, AuthGrpc.getRoleAddMethod(), request));
  }

  private static Promise<Done> alarm(Task task, AlarmRequest.AlarmAction action, AlarmType type) {
    var request = AlarmRequest.newBuilder().setAction(action).setAlarm(type).build();
    return AdminSessions.ofGroup(task)
        .change(task, MaintenanceGrpc.getAlarmMethod(), request)
        .map(_ -> Done.DONE);
  }

  private static Promise<?> switchTo(Task task, String protocol) {
    return change(
        task,
        GroupsGrpc.getSwitchMethod(),
        SwitchGroupRequest.newBuilder().setName("a").setProtocol(protocol).build());
  }

  private static Promise<?> setQuota(Task task, long bytes) {
    var settings = GroupSettings.newBuilder().setQuotaBytes(bytes);
    return change(
        task,
        GroupsGrpc.getConfigureMethod(),
        ConfigureGroupRequest.newBuilder().setName("a").setSettings(settings).build());
  }

  private static Setting permission() {
    var key = ByteString.copyFromUtf8("salaries");
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("guest");
    grant.getPermBuilder().setKey(key);
    var revocation = AuthRoleRevokePermissionRequest.newBuilder().setRole("guest").setKey(key);
    return new Setting(
        "permission",
        "default",
        store -> !store.policy().roles().get("guest").permissions().isEmpty(),
        task -> change(task, AuthGrpc.getRoleGrantPermissionMethod(), grant.build()),
        (task, _) -> change(task, AuthGrpc.getRoleRevokePermissionMethod(), revocation.build()));
  }

  private static Setting protocol() {
    return new Setting(
        "protocol",
        "default",
        store ->
            store.plan().hasBegun()
                && store.plan().of(Scenario.FIRST_GROUP).target().protocol().equals("zab"),
        task -> switchTo(task, "zab"),
        (task, _) -> switchTo(task, "raft"));
  }

  private static Setting quota() {
    return new Setting(
        "quota",
        "default",
        store -> store.groups().limitsOf(Scenario.FIRST_GROUP).quotaBytes() == 1 << 30,
        task -> setQuota(task, 1 << 30),
        (task, _) -> setQuota(task, 1 << 29));
  }

  static Stream<Arguments> changes() {
    return Stream.of(
            Setting.role(),
            Setting.user(),
            Setting.group(false),
            Setting.group(true),
            Setting.member(),
            Setting.alarm("default"),
            permission(),
            protocol(),
            quota())
        .flatMap(setting -> Stream.of(Arguments.of(setting, true), Arguments.of(setting, false)));
  }

  private KvStore store() {
    return scenario.store(scenario.leader());
  }

  private Promise<Done> turn(SimulatedClient by, View view, Setting setting, boolean on) {
    return by.call(view, task -> setting.turn(on, task, store()));
  }

  private void prepare(Setting setting, boolean on) {
    if (!on) {
      result(turn(other, VIEW, setting, true));
    }
  }

  @ParameterizedTest
  @MethodSource("changes")
  void delayedCopyDoesNotUndoALaterChange(Setting setting, boolean on) {
    prepare(setting, on);
    client.network().silence(first, Fault.Way.IN, DELAY);

    result(turn(client, VIEW, setting, on));
    assertThat(setting.isOn().test(store())).isEqualTo(on);
    result(turn(other, VIEW, setting, !on));
    run(2 * DELAY);

    assertThat(setting.isOn().test(store())).isEqualTo(!on);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changeWhoseAnswerIsLostSucceeds(Setting setting, boolean on) {
    prepare(setting, on);
    client.network().silence(first, Fault.Way.OUT, DELAY);

    result(turn(client, VIEW, setting, on));

    assertThat(setting.isOn().test(store())).isEqualTo(on);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changeThatHasFailedNeverTakesEffect(Setting setting, boolean on) {
    prepare(setting, on);
    client.network().silence(first, Fault.Way.IN, DELAY);

    assertThat(failure(turn(client, VIEW.only(0).within(SECOND), setting, on)).effect())
        .isEqualTo(Effect.UNKNOWN);
    run(2 * DELAY);

    assertThat(setting.isOn().test(store())).isEqualTo(!on);
  }

  @Test
  void plainChangeHasNoSuchProtection() {
    client.network().silence(first, Fault.Way.IN, DELAY);

    failure(addRole(client, VIEW.writingOnce(false).within(SECOND), "late"));
    run(2 * DELAY);

    assertThat(store().policy().roles()).containsKey("late");
  }

  @Test
  void changeOfAClientThatHasGoneEndsWithItsSession() {
    client.network().cutOff(90 * SECOND);

    failure(addRole(client, VIEW, "late"));
    client.core().stop();
    run(100 * SECOND);

    assertThat(store().policy().roles()).doesNotContainKey("late");
    assertThat(store().subject(Sessions.class).adminTtls()).isEmpty();
  }

  @Test
  void delayedCopyOfASwitchThatHadNothingToDoHasNoEffect() {
    client.network().silence(first, Fault.Way.IN, DELAY);

    result(turn(client, VIEW, protocol(), false));
    result(turn(other, VIEW, protocol(), true));
    run(2 * DELAY);

    assertThat(protocol().isOn().test(store())).isTrue();
  }

  @Test
  void repeatedAdditionNamesTheMemberOfItsFirstAttempt() {
    client.network().silence(first, Fault.Way.OUT, DELAY);
    var request =
        MemberAddRequest.newBuilder().addPeerURLs("http://new:2380").setIsLearner(true).build();

    var added =
        result(client.call(VIEW, task -> change(task, ClusterGrpc.getMemberAddMethod(), request)));

    assertThat(store().plan().seats()).hasSize(4).containsKey(added.getMember().getID());
  }

  @Test
  void alarmsStopNoChangeAndCanBeDisarmed() {
    for (var type : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
      result(client.call(VIEW, task -> alarm(task, AlarmRequest.AlarmAction.ACTIVATE, type)));
      run(60 * SECOND); // the sessions expire, so the next changes must open new ones

      result(addRole(other, VIEW, type.name()));
      result(other.call(VIEW, task -> alarm(task, AlarmRequest.AlarmAction.DEACTIVATE, type)));
    }

    assertThat(store().alarms().raised()).isEmpty();
  }

  @Test
  void manyChangesAtOnceSucceedAndLeaveNoLease() {
    IntStream.range(0, 300)
        .mapToObj(i -> addRole(client, VIEW, "role" + i))
        .toList()
        .forEach(this::result);

    assertThat(store().policy().roles()).hasSize(301);
    assertThat(leases(VIEW)).isEmpty();
  }

  @Test
  void changesAtAnEtcdArePlain() {
    other.network().imitateEtcd();
    run(60 * SECOND);

    result(addRole(other, VIEW, "plain"));

    assertThat(store().policy().roles()).containsKey("plain");
    assertThat(store().subject(Sessions.class).adminTtls()).isEmpty();
  }
}
