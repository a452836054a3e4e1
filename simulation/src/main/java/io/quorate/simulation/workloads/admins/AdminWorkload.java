package io.quorate.simulation.workloads.admins;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthStatusRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.View;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.store.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Administrators who turn [Setting]s on and off with the real Java client, which repeats its calls
/// under the faults. Each setting has one change at a time, so its state is always known: a change
/// that takes effect late or twice shows as a state that no answer explains (K8).
public final class AdminWorkload implements Workload {
  private static final long SECOND = Loop.SECOND;

  /// The longest time for which a link of a client holds requests back.
  private static final long SILENCE = 4 * SECOND;

  /// The time without faults within which all settings must be off.
  private static final long REPAIR = 60 * SECOND;

  private final SimulatedCluster cluster;
  private final World world;
  private final Draw draw;
  private final List<Administration> all = new ArrayList<>();

  /// Two clients take turns, because a client's next change would cancel its own late one.
  private final List<SimulatedClient> clients = new ArrayList<>();

  private long until;

  /// Creates the workload for a cluster with the groups [SimulatedCluster#GROUPS].
  ///
  /// @param changesMembers false if an operator expects to know all members
  public AdminWorkload(SimulatedCluster cluster, Draw draw, boolean changesMembers) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.draw = draw;
    var settings =
        new ArrayList<>(
            List.of(
                draw.chance(0.5) ? Setting.role() : Setting.user(),
                Setting.group(draw.chance(0.5)),
                Setting.alarm("a")));
    if (changesMembers) {
      settings.add(Setting.member());
    }
    settings.forEach(setting -> all.add(new Administration(setting)));
  }

  @Override
  public void begin(long end) {
    until = end;
    cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
    for (int i = 0; i < 2; i++) {
      clients.add(SimulatedClient.of(world, cluster.root, draw.split()));
    }
    var timeline = world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.delay(SECOND), this::disturb);
    all.forEach(Administration::next);
  }

  private void disturb() {
    if (world.timeline().now() < until) {
      draw.pick(clients).network().disturb(SILENCE);
    }
  }

  /// Waits until all settings are off, and no request is still on its way.
  public void awaitEnd() {
    check(
        world.runUntil(() -> all.stream().allMatch(each -> each.isOver), SECOND / 10, REPAIR),
        "K8",
        "the changes of %s do not end on a healthy cluster",
        all.stream().filter(each -> !each.isOver).map(each -> each.setting).toList());
  }

  @Override
  public void finish() {
    clients.forEach(SimulatedClient::close);
  }

  private final class Administration {
    final Setting setting;

    /// Whether the setting is on; null after a change with an unknown outcome.
    private @Nullable Boolean isOn = false;

    private String lastOutcome = "nothing";
    boolean isOver;

    Administration(Setting setting) {
      this.setting = setting;
    }

    void next() {
      world.timeline().in(draw.delay(SECOND / 2), () -> look(this::act));
    }

    private void act(KvStore store) {
      boolean found = setting.isOn().test(store);
      check(
          isOn == null || isOn == found,
          "K8",
          "the %s is %s after %s",
          setting,
          found ? "on" : "off",
          lastOutcome);
      isOn = found;
      if (found || world.timeline().now() < until) {
        change(draw.pick(clients), found, store);
      } else if (clients.stream().anyMatch(client -> client.network().hasLateRequest())) {
        next();
      } else {
        isOver = true;
      }
    }

    private void change(SimulatedClient client, boolean wasOn, KvStore store) {
      var view = View.DEFAULT.within(draw.between(SECOND / 2, 5 * SECOND));
      client
          .call(view, task -> setting.turn(!wasOn, task, store))
          .handle(
              _ -> {
                world.coverage().record("numbered change");
                onOutcome(!wasOn, "a change that has succeeded");
                next();
              },
              why -> {
                var text = "a change that has failed with " + why;
                if (why.effect() == CallError.Effect.UNKNOWN) {
                  onOutcome(null, text);
                  awaitCancellation(client);
                } else {
                  onOutcome(why.effect() == CallError.Effect.APPLIED ? !wasOn : wasOn, text);
                  next();
                }
              });
    }

    private void onOutcome(@Nullable Boolean state, String outcome) {
      isOn = state;
      lastOutcome = outcome;
    }

    /// Reads with the client whose change has failed, as the manual says. After that read, the
    /// change must not take effect any more.
    private void awaitCancellation(SimulatedClient client) {
      var request = AuthStatusRequest.getDefaultInstance();
      client
          .call(
              View.DEFAULT.inGroup(setting.group()),
              task -> task.readSettled(AuthGrpc.getAuthStatusMethod(), request))
          .handle(
              _ -> look(this::act),
              _ -> client.later(SECOND / 10, () -> awaitCancellation(client)));
    }

    /// Passes on the store of a random node, after a read barrier there.
    private void look(Consumer<KvStore> then) {
      var host = draw.pick(world.hosts());
      int number = cluster.numberOf(setting.group());
      var pending = new ArrayList<>(List.of(then));
      if (host.takesCalls()) {
        host.onLoop(() -> {
          var node = host.node();
          var group = node == null ? null : node.table().get(number);
          if (group != null) {
            Consumer<Object> passed =
                _ -> {
                  var store = cluster.machines.all(host).get(number);
                  if (store != null && !pending.isEmpty()) {
                    pending.clear();
                    world.timeline().in(0, () -> then.accept(store));
                  }
                };
            group.barrier(Callback.of(passed::accept, _ -> {}));
          }
        });
      }
      world
          .timeline()
          .in(
              SECOND / 2,
              () -> {
                if (!pending.isEmpty()) {
                  look(pending.removeFirst());
                }
              });
    }
  }
}
