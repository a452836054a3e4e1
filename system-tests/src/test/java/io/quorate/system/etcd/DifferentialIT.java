package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Homes;
import io.quorate.system.Suite;
import io.quorate.system.WatchCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends the same requests to the real etcd and to Quorate, and compares responses, revisions and
/// watch events exactly. Every third request goes through the JSON gateway.
///
/// `-Ddifferential.requests=100000` sends more requests, and `-Ddifferential.seed=N` repeats a run.
///
/// Not compared, because etcd's behaviour is unspecified or Quorate's differs deliberately:
///
/// | fact | what |
/// | --- | --- |
/// | etcd-2 | the member that answered, and its term |
/// | etcd-105 to 109 | ids of watches, refused watches: see `WatchIT` |
/// | etcd-121 | the previous value of a key if its revision was compacted meanwhile: Quorate may still know it |
/// | etcd-127 to 130 | how events are grouped into responses, and the headers of these |
/// | etcd-153 | lease ids chosen by the server |
/// | etcd-167, 168 | the remaining time of a lease, the order of leases and of their keys |
///
/// Without Go, the reference is Debian's etcd 3.4.23. The following differences from 3.7 are then
/// not requested or not compared:
///
/// | fact | what |
/// | --- | --- |
/// | etcd-J5 | JSON |
/// | etcd-31 | sort options that do not exist |
/// | etcd-37 | leases in answers without values |
/// | etcd-83 | which fault of a transaction with two is reported |
/// | etcd-93, 117 | watches from the compacted revision, of which 3.4.23 forgets deletes |
/// | etcd-121 | the previous value of a key that is deleted and put again in one transaction |
@Tag(Suite.VARIANTS)
@Tag(Suite.SAFETY)
class DifferentialIT {
  private static final int REQUESTS =
      Integer.getInteger("differential.requests", Suite.isFull() ? 3_000 : 600);
  private static final int WATCHES = 12;

  /// Lets etcd's watchers catch up before a compaction. etcd synchronizes them every 100 ms.
  private static final long CATCH_UP_MILLIS = 250;

  private final long seed = Long.getLong("differential.seed", 1);
  private final Random random = new Random(seed);
  private final boolean asToday = EtcdTools.isCurrent();
  private final DrawnCalls calls = new DrawnCalls(random, asToday);
  private final List<Pair> watches = new ArrayList<>();
  private boolean someCatchUp;
  private int asked;

  /// The same watch at both servers.
  private record Pair(WatchCreateRequest request, WatchCall theirs, WatchCall ours) {}

  @Test
  void responsesMatchEtcds() throws Exception {
    System.out.println("differential test: seed " + seed);
    try (var etcd = new Etcd("differential-etcd");
        var cluster = Cluster.of(1, "differential", Suite.CLIENT_LOOPS).startAll();
        var theirs = new Contestant(etcd.endpoint());
        var ours = new Contestant(cluster.endpoint(1))) {
      compare(theirs, ours, () -> "");
    }
  }

  /// Meanwhile, the owner of another group sends requests of the same kind, with the same keys and
  /// leases.
  @Test
  void anOwnerSeesAnEtcdOfItsOwn() throws Exception {
    try (var etcd = new Etcd("differential-etcd-home");
        var cluster =
            Cluster.of(1, "differential-home", "--bcrypt-cost=4", Suite.CLIENT_LOOPS).startAll();
        var theirs = new Contestant(etcd.endpoint());
        var ours = new Contestant(cluster.endpoint(1));
        var neighbour = new Contestant(cluster.endpoint(1))) {
      Homes.create(cluster, "ann", "bob");
      ours.actAs("ann", Homes.PASSWORD);
      neighbour.actAs("bob", Homes.PASSWORD);
      var noise = new DrawnCalls(new Random(~seed), asToday);

      compare(
          theirs,
          ours,
          () -> {
            var request = noise.next();
            var answer = neighbour.ask(request, Contestant.NOBODY, false);
            noise.onAnswer(request, answer);
            return answer;
          });

      try (var root = Homes.connect(cluster, "root")) {
        assertThat(root.groups().list())
            .extracting(group -> group.revision() > 1)
            .containsExactly(false, true, true);
      }
    }
  }

  /// @param between runs after each request
  private void compare(Contestant theirs, Contestant ours, Callable<String> between)
      throws Exception {
    for (int number = 1; number <= REQUESTS; number++) {
      ask(number, theirs, ours);
      between.call();
      if (watches.size() < WATCHES && random.nextInt(REQUESTS / WATCHES / 2 + 1) == 0) {
        watch(theirs, ours);
      }
    }
    compareEvents(theirs, ours);
    if (asToday) {
      assertThat(historyAsJson(ours)).isNotEmpty().isEqualTo(historyAsJson(theirs));
    }
  }

  private void ask(int number, Contestant theirs, Contestant ours) throws Exception {
    var request = calls.next();
    if (request instanceof CompactionRequest && someCatchUp) {
      Thread.sleep(CATCH_UP_MILLIS);
      someCatchUp = false;
    }
    askSame("request %d of seed %d".formatted(number, seed), request, theirs, ours);
  }

  private void askSame(String what, Message request, Contestant theirs, Contestant ours)
      throws Exception {
    boolean asJson = asToday && ++asked % 3 == 0;
    var expected = theirs.ask(request, Contestant.NOBODY, asJson);
    var answer = ours.ask(request, Contestant.NOBODY, asJson);
    if (!asToday && request instanceof TxnRequest && !isDone(expected) && !isDone(answer)) {
      return;
    }
    assertThat(answer)
        .as("%s: %s %s", what, request.getDescriptorForType().getName(), request)
        .isEqualTo(expected);
    calls.onAnswer(request, expected);
  }

  private static boolean isDone(String answer) {
    return answer.startsWith("header");
  }

  private void watch(Contestant theirs, Contestant ours) throws Exception {
    var request = calls.watch();
    var pair = new Pair(request.build(), theirs.watch(), ours.watch());
    for (var call : List.of(pair.theirs, pair.ours)) {
      assertThat(call.create(request)).matches(created -> created.getCreated());
    }
    watches.add(pair);
    someCatchUp = true;
  }

  /// Each watch ends with a put and a delete of its first key, which follow all earlier events.
  private void compareEvents(Contestant theirs, Contestant ours) throws Exception {
    for (var pair : watches) {
      var key = pair.request.getKey();
      var last = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("last"));
      askSame("the last put", last.build(), theirs, ours);
      askSame("the last delete", DeleteRangeRequest.newBuilder().setKey(key).build(), theirs, ours);
    }
    long events = 0;
    for (var pair : watches) {
      var expected = events(pair.theirs, pair.request);
      var seen = events(pair.ours, pair.request);
      assertThat(seen.size()).as("events of %s", pair.request).isEqualTo(expected.size());
      for (int i = 0; i < expected.size(); i++) {
        var their = expected.get(i);
        var our = seen.get(i);
        boolean comparesPrevious = their.hasPrevKv() || (asToday && isCreation(their)); // etcd-121
        assertThat(comparesPrevious ? our : our.toBuilder().clearPrevKv().build())
            .as("event %d of seed %d for %s", i, seed, pair.request)
            .isEqualTo(their);
      }
      events += seen.size();
      pair.theirs.close();
      pair.ours.close();
    }
    System.out.printf(
        "differential test: %d requests, %d watches, %d events%n",
        REQUESTS, watches.size(), events);
  }

  /// The events since the compaction, from a watch of the JSON gateway.
  private List<Event> historyAsJson(Contestant server) throws Exception {
    var all = ByteString.copyFrom(new byte[1]);
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(all)
            .setRangeEnd(all)
            .setStartRevision(calls.oldest());
    var request = WatchRequest.newBuilder().setCreateRequest(create).build();
    var answer = server.json().call(WatchGrpc.getWatchMethod(), request, server.token(), 2);
    return answer.messages().stream()
        .flatMap(response -> ((WatchResponse) response).getEventsList().stream())
        .toList();
  }

  private static boolean isCreation(Event event) {
    return event.getKv().getVersion() == 1;
  }

  /// The events of a watch until none arrives for a while.
  private static List<Event> events(WatchCall call, WatchCreateRequest request)
      throws InterruptedException {
    var events = new ArrayList<Event>();
    WatchResponse response;
    while ((response = call.nextWithin(events.isEmpty() ? 3_000 : 500)) != null) {
      assertThat(response.getCanceled()).as("the end of %s", request).isFalse();
      events.addAll(response.getEventsList());
    }
    return events;
  }
}
