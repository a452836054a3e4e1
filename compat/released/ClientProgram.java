import io.quorate.client.ByteSequence;
import io.quorate.client.Codec;
import io.quorate.client.Comparison;
import io.quorate.client.Delete;
import io.quorate.client.Event;
import io.quorate.client.Found;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.LeaseListener;
import io.quorate.client.LockListener;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Transaction;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A user's program: compiled against the client of a released commit, run with today's. Uses each
 * part of the client once, and ends with 1 at the first answer that is wrong.
 */
public final class ClientProgram {
  private ClientProgram() {}

  private static ByteSequence bytes(String text) {
    return ByteSequence.of(text);
  }

  private static void check(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      System.out.println(what + ": expected " + expected + ", was " + actual);
      System.exit(1);
    }
  }

  /** Groups, sessions, transactions across groups, locks and elections. */
  private static void coordinate(QuorateClient client) throws Exception {
    client.groups().create("program", "zab");
    var group = client.inGroup("program");
    group.writingOnce().put("stock", "3");
    client.atomically(transaction -> {
      var stock = transaction.in("program").get("stock").orElseThrow();
      transaction.in("program").put("stock", "0");
      transaction.put("sold", stock.value().toString());
      return stock;
    });
    check("sold", bytes("3"), client.get("sold").orElseThrow().value());
    check("stock", bytes("0"), group.get("stock").orElseThrow().value());

    var lost = new CompletableFuture<Boolean>();
    var listener =
        new LockListener() {
          @Override
          public void onLost() {
            lost.complete(true);
          }
        };
    try (var held = group.lock("job", Duration.ofSeconds(30), listener).acquire()) {
      held.guarded().put("stock", "1");
      check("token", held.token(), group.locks().get(0).token());
      check("broken", true, group.breakLock(group.locks().get(0)));
      check("lost", true, lost.get(20, TimeUnit.SECONDS));
    }
    var readLock = client.readWriteLock("catalog").readLock();
    check("read lock", true, readLock.tryLock(20, TimeUnit.SECONDS));
    readLock.unlock();
    try (var permit = client.semaphore("downloads", 2).acquire();
        var registration = client.register("service", "here")) {
      check("permit", true, permit.isHeld());
      check("registered", true, client.get("service").isPresent());
    }
    var elected = new CompletableFuture<Long>();
    var election = client.election("scheduler");
    try (var candidacy = election.stand("me", leadership -> elected.complete(leadership.token()))) {
      check("leader", elected.get(20, TimeUnit.SECONDS), election.leader().orElseThrow().token());
    }
    client.groups().delete("program");
  }

  private static final class Sum implements Machine<Long, Long> {
    private long value;

    @Override
    public Long apply(Long step, Context context) {
      value += step;
      return value;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(value);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      value = in.readLong();
    }
  }

  /** A machine, and the options of its group. */
  private static void replicate(QuorateClient client) {
    client.groups().create("sum", "paxos", GroupOptions.NONE.quota(100 << 20));
    try (var sum = client.replicate("sum", MachineType.of("sum", Sum::new, Codec.LONG))) {
      sum.apply(2L);
      check("answer", 5L, sum.submit(3L).join());
      check("read", 5L, sum.read(machine -> machine.value));
    }
    var usage = client.groups().listUsage();
    check("quota", true, usage.stream().anyMatch(group -> group.quotaBytes() == 100 << 20));
    check("placement", 1, client.membership().placement().nodes().size());
    client.groups().delete("sum");
  }

  public static void main(String[] endpoints) throws Exception {
    try (var client = QuorateClient.connect(List.of(endpoints)).within(Duration.ofSeconds(20))) {
      var all = KeyRange.prefix(bytes("program/"));
      var first = client.put(Put.of(bytes("program/a"), bytes("1")));
      var second = client.put(new Put(bytes("program/a"), bytes("2"), 0, true));
      check("previous value", bytes("1"), second.previous().value());
      check("revision", first.revision() + 1, second.revision());

      var events = new CompletableFuture<List<Event>>();
      try (var watcher =
          client.watch(
              Watch.of(all).from(first.revision()).previous(true),
              new WatchListener() {
                @Override
                public void onEvents(List<Event> some) {
                  events.complete(some);
                }

                @Override
                public void onEnd(QuorateException failure) {
                  events.completeExceptionally(failure);
                }
              })) {
        check("event", Event.Kind.PUT, events.get(20, TimeUnit.SECONDS).get(0).kind());
        watcher.requestProgress();
      }

      var done =
          client.transact(
              new Transaction(
                  List.of(
                      new Comparison.OfValue(
                          bytes("program/a"), Comparison.Relation.EQUAL, bytes("2")),
                      new Comparison.OfNumber(
                          bytes("program/b"),
                          Comparison.Field.VERSION,
                          Comparison.Relation.EQUAL,
                          0)),
                  List.of(Put.of(bytes("program/b"), bytes("3")), Query.of(all)),
                  List.of()));
      check("transaction", true, done.succeeded());
      check("keys in it", 2L, ((Found) done.results().get(1)).count());

      var last = client.get(Query.of(all).sorted(Query.Sort.KEY, true).limit(1));
      check("last key", bytes("program/b"), last.keyValues().get(0).key());
      check("more", true, last.more());
      check("old value", 1L, client.get(Query.of(all).at(first.revision())).count());

      var lease = client.leases().grant(600, 0);
      client.put(Put.of(bytes("program/leased"), ByteSequence.EMPTY).lease(lease.id()));
      check("leased keys", 1, client.leases().status(lease.id(), true).keys().size());
      var renewed = new CompletableFuture<Long>();
      try (var keepAlive =
          client
              .leases()
              .keepAlive(
                  lease.id(),
                  new LeaseListener() {
                    @Override
                    public void onRenewal(long seconds) {
                      renewed.complete(seconds);
                    }

                    @Override
                    public void onEnd(QuorateException failure) {
                      renewed.completeExceptionally(failure);
                    }
                  })) {
        check("renewal", lease.seconds(), renewed.get(20, TimeUnit.SECONDS));
      }
      check("leases", true, client.leases().list().contains(lease.id()));
      client.leases().revoke(lease.id());
      try {
        client.leases().renew(lease.id());
        check("renewal of a revoked lease", "refused", "answered");
      } catch (QuorateException.Refused e) {
        check("code", "NOT_FOUND", e.code());
      }

      check("deleted", 2L, client.delete(Delete.of(all).previous(true)).deleted());
      coordinate(client);
      replicate(client);
      var snapshot = new ByteArrayOutputStream();
      var taken = client.maintenance().snapshot((piece, remaining) -> snapshot.write(piece));
      check("snapshot", (long) snapshot.size(), taken.bytes());
      long revision = client.maintenance().compact(second.revision(), true);
      check("hash", revision, client.maintenance().hashKeyValues(0).revision());
      check("replicas", false, client.only(0).status().replicas().isEmpty());
      check("members", false, client.memberAddresses().isEmpty());
      System.out.println("all answers are right");
    }
  }
}
