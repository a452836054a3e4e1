package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.base.Bytes;
import io.quorate.base.Risk;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Side;
import io.quorate.move.calls.Target;
import io.quorate.move.checks.EtcdInventory;
import io.quorate.move.copy.Follow;
import io.quorate.move.copy.Migration;
import io.quorate.move.cutover.CutOver;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Network;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Scratch;
import io.quorate.move.ports.StopCommand;
import io.quorate.move.ports.Url;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Meta;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All ports of a move, as fakes: an etcd, a node of Quorate, the network between them, and time.
///
/// Each call of a port is a step. A test can act before or after the effect of any step.
final class World implements Clock, Scratch, StopCommand {
  /// Ends a command as `kill -9` does. Its later calls have no effect.
  static final class Killed extends Error {}

  static final Url NODE = new Url(false, "node", 2479, "");
  static final EtcdInventory.Ignored NOTHING = new EtcdInventory.Ignored(List.of(), List.of());

  final List<Risk> accepted = new ArrayList<>();
  final FakeEtcd etcd = new FakeEtcd(this);
  final FakeGroup group = new FakeGroup(etcd);
  final List<String> lines = new ArrayList<>();

  List<Url> from = etcd.members.stream().map(member -> member.url).toList();
  List<Url> endpoints = List.of(NODE);

  int steps;
  int snapshotReads;
  IntConsumer beforeStep = _ -> {};
  IntConsumer afterStep = _ -> {};

  /// Whether the command loses the answer of a step.
  Predicate<Integer> losesAnswer = _ -> false;

  /// The servers that run, but that the command cannot reach.
  Predicate<Url> isCutOff = _ -> false;

  /// The members that the stop command finds.
  Predicate<FakeEtcd.Server> isStopped = _ -> true;

  private record Due(long at, Runnable action) {}

  private final List<Due> agenda = new ArrayList<>();
  private final Random random = new Random(1);
  private long nanos;
  private boolean isKilled;

  void kill() {
    isKilled = true;
    throw new Killed();
  }

  void after(Duration time, Runnable action) {
    agenda.add(new Due(nanos + time.toNanos(), action));
  }

  private <T> T step(Supplier<T> effect) {
    if (isKilled) {
      throw new Killed();
    }
    int step = steps++;
    beforeStep.accept(step);
    var result = effect.get();
    assertThat(group.phase() == Phase.OPEN && etcd.mayServe()).as("both sides serve").isFalse();
    afterStep.accept(step);
    return result;
  }

  /// Runs a command in a new process.
  ///
  /// @return its error; empty if it has succeeded
  String command(Consumer<Migration> work) {
    isKilled = false;
    var log = new ProgressLog(this, lines::add, ByteString::toStringUtf8);
    try (var target = new Target(GroupEntry.DEFAULT, settings(endpoints), this);
        var source = new Etcd(settings(from), target.load().source().cluster(), this)) {
      work.accept(new Migration(source, target, this, this, log));
      return "";
    } catch (MoveException e) {
      return e.getMessage() + e.advice().map(" / "::concat).orElse("");
    } catch (Killed e) {
      return "killed";
    }
  }

  /// @return "killed" if the command has outlasted the time
  String follow(Duration time) {
    var end = new Due(nanos + time.toNanos(), () -> isKilled = true);
    agenda.add(end);
    var result = command(migration -> new Follow(migration).run());
    agenda.remove(end);
    return result;
  }

  String follow() {
    return follow(Duration.ofSeconds(1));
  }

  String cutOver(EtcdInventory.Ignored ignored) {
    return command(migration -> {
      if (migration.target().state().phase() != Phase.OPEN) {
        try (var cutOver = new CutOver(migration, ignored, accepted)) {
          cutOver.run(this, Duration.ofSeconds(1));
        }
      }
    });
  }

  String cutOver() {
    return cutOver(NOTHING);
  }

  String undo() {
    return command(migration -> CutOver.undo(migration.etcd(), migration.target()));
  }

  List<String> dryRun() {
    var found = new ArrayList<String>();
    var error =
        command(migration -> {
          try (var cutOver = new CutOver(migration, NOTHING, accepted)) {
            found.addAll(cutOver.check().lines());
          }
        });
    assertThat(error).isEmpty();
    return found;
  }

  void assertEqualSides() {
    assertThat(group.keys()).as("keys").isEqualTo(etcd.keysAt(etcd.revision));
    assertThat(new TreeMap<>(group.store.store.leases().ttls()))
        .as("leases")
        .isEqualTo(etcd.leases);
    assertThat(group.users).as("users").isEqualTo(etcd.users);
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plusNanos(nanos);
  }

  @Override
  public void sleep(Duration time) {
    nanos += time.toNanos();
    for (var due : List.copyOf(agenda)) {
      if (due.at <= nanos && agenda.remove(due)) {
        due.action.run();
      }
    }
  }

  @Override
  public long random() {
    return random.nextLong();
  }

  /// Kills one member after the other. The last one closes its port first, and serves its open
  /// streams beyond the end of the command, as after SIGTERM.
  @Override
  public Run start() {
    var stopping = step(() -> operatorsMembers.stream().filter(isStopped).toList());
    var time = Duration.ZERO;
    for (var member : stopping) {
      time = time.plusMillis(20);
      after(time, member == stopping.getLast() ? member::closePort : member::stop);
      after(time.plusMillis(30), member::stop);
    }
    long end = nanos + time.toNanos();
    return wait -> {
      sleep(wait);
      return step(() -> nanos >= end ? OptionalInt.of(0) : OptionalInt.empty());
    };
  }

  /// The members that the operator has put into the stop command.
  List<FakeEtcd.Server> operatorsMembers = List.copyOf(etcd.members);

  /// A fake spool without a thread. Its producer runs once at the start, and then whenever its
  /// reader waits.
  @Override
  public Spool newSpool(Producer producer) {
    var items = new ArrayDeque<Bytes>();
    var failures = new ArrayList<MoveException>();
    try {
      producer.produce(items::add);
    } catch (MoveException e) {
      failures.add(e);
    }
    return new Spool() {
      @Override
      public Bytes poll(Duration time) {
        if (!failures.isEmpty()) {
          throw failures.getFirst();
        } else if (items.isEmpty() && time.isPositive()) {
          producer.produce(items::add);
        }
        return items.poll();
      }

      @Override
      public void close() {}
    };
  }

  /// A fake snapshot, whose only piece is its index in the fake etcd's list of snapshots.
  @Override
  public Snapshot newSnapshot() {
    return new Snapshot() {
      private FakeEtcd.Image image = etcd.image();

      @Override
      public void append(ByteString piece) {
        image = etcd.snapshots.get(Integer.parseInt(piece.toStringUtf8()));
      }

      @Override
      public void verify() {}

      @Override
      public Content read(String work, Consumer<KeyChange> changes) {
        snapshotReads++;
        image.history().forEach(changes);
        var users = image.users().stream().map(FakeEtcd::user).toList();
        return new Content(
            new Meta.Revisions(image.revision(), image.compacted()),
            new StoreImport.Users(image.hasAuth(), 1, users, List.of()));
      }

      @Override
      public void close() {}
    };
  }

  private Side.Settings settings(List<Url> urls) {
    var network =
        new Network() {
          @Override
          public Link connect(Url url, String certifiedHost, boolean withCertificate) {
            return new FakeLink(url, withCertificate);
          }

          @Override
          public boolean resolvesTo(String host, String address) {
            return host.equals(address);
          }
        };
    return new Side.Settings(
        network, urls, List.of(new Side.Login("root", "secret")), Duration.ofSeconds(5));
  }

  @SuppressWarnings("unchecked")
  private final class FakeLink implements Link {
    private final Url url;
    private final boolean hasCertificate;

    FakeLink(Url url, boolean hasCertificate) {
      this.url = url;
      this.hasCertificate = hasCertificate;
    }

    private FakeServer server() {
      if (isCutOff.test(url)) {
        sleep(Duration.ofSeconds(5));
        throw MoveException.passing(url + ": no answer in time");
      }
      FakeServer server = etcd.listenerAt(url).orElse(null);
      if (server == null && group.listensAt(url)) {
        server = group;
      } else if (server == null) {
        throw MoveException.refused(url, "Connection refused");
      }
      if (server.demandsCertificate() && !hasCertificate) {
        throw MoveException.passing(url + ": certificate required");
      }
      return server;
    }

    private <T> T exchange(Function<FakeServer, T> call) {
      int step = steps;
      var answer = step(() -> call.apply(server()));
      if (losesAnswer.test(step)) {
        throw MoveException.passing(url + ": Connection reset");
      }
      return answer;
    }

    @Override
    public <Q, A> List<A> call(
        MethodDescriptor<Q, A> method,
        List<Q> requests,
        Map<String, String> headers,
        Duration timeout) {
      return exchange(server ->
          requests.stream()
              .map(request -> (A) server.answer(url, method.getFullMethodName(), request, headers))
              .toList());
    }

    @Override
    public <Q, A> Responses<A> open(
        MethodDescriptor<Q, A> method, @Nullable Q request, Map<String, String> headers) {
      // As in gRPC, opening never fails. An idle stream breaks only with its connection.
      if (request == null) {
        var member = step(() -> etcd.listenerAt(url));
        return (Responses<A>) new FakeEtcd.Stream(World.this, member.orElse(null), () -> null);
      }
      return (Responses<A>)
          exchange(server -> server.answer(url, method.getFullMethodName(), request, headers));
    }

    @Override
    public Page get(String path, Duration timeout) {
      return exchange(server -> server.get(path));
    }

    @Override
    public void close() {}
  }
}
