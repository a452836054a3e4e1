package io.quorate.move;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleListResponse;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGetResponse;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.SnapshotResponse;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.move.calls.Etcd;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.cluster.users.User;
import io.quorate.store.storage.mvcc.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An etcd whose members share one state. It fails the test at each call that could hurt a real
/// one.
final class FakeEtcd {
  static final long CLUSTER = 0xe7cd;

  /// What a snapshot or a backup has.
  record Image(
      List<KeyChange> history, long revision, long compacted, Set<String> users, boolean hasAuth) {}

  private final World world;
  final List<Server> members = new ArrayList<>();
  final Map<Long, Long> leases = new TreeMap<>();
  final Set<String> users = new TreeSet<>();
  final Set<AlarmMember> alarms = new LinkedHashSet<>();
  final List<Image> snapshots = new ArrayList<>();

  /// The calls that have entered the Raft log.
  final List<String> logged = new ArrayList<>();

  private List<KeyChange> history = new ArrayList<>();
  long revision = 1;
  long compacted = -1;
  long raftIndex = 100;
  private long authRevision = 1;
  private int lastMember;

  boolean hasAuth;
  Duration tokenLife = Duration.ofMinutes(5);
  boolean showsMetrics = true;
  boolean demandsCertificate;

  FakeEtcd(World world) {
    this.world = world;
    for (int i = 0; i < 3; i++) {
      members.add(new Server(++lastMember));
    }
  }

  static User user(String name) {
    return new User(name, 0, null, 0, List.of());
  }

  Optional<Server> listenerAt(Url url) {
    return members.stream().filter(member -> member.listens && member.url.equals(url)).findFirst();
  }

  boolean mayServe() {
    return members.stream().anyMatch(member -> member.runs);
  }

  private boolean hasQuorum() {
    var voters = members.stream().filter(member -> !member.isLearner).toList();
    return 2 * voters.stream().filter(member -> member.runs).count() > voters.size();
  }

  /// Makes a change, as a client would, unless there is no quorum.
  void commit(Runnable change) {
    if (hasQuorum()) {
      raftIndex++;
      change.run();
    }
  }

  /// Makes a change, as a client would, unless there is no quorum or an alarm refuses it.
  void write(Runnable change) {
    commit(alarms.isEmpty() ? change : () -> {});
  }

  void put(String key) {
    put(key, "v" + (revision + 1));
  }

  void put(String key, String value) {
    var old =
        keysAt(revision).stream().filter(kv -> kv.getKey().toStringUtf8().equals(key)).findFirst();
    revision++;
    var version =
        new Version(
            revision,
            0,
            old.map(KeyValue::getCreateRevision).orElse(revision),
            old.map(KeyValue::getVersion).orElse(0L) + 1,
            0);
    history.add(new KeyChange(version, Bytes.utf8(key), Bytes.utf8(value)));
  }

  void delete(String key) {
    history.add(new KeyChange(Version.deleted(++revision, 0), Bytes.utf8(key), Bytes.EMPTY));
  }

  void grant() {
    leases.put(raftIndex, 60L);
  }

  void changeUser(String name) {
    authRevision++;
    if (!users.remove(name)) {
      users.add(name);
    }
  }

  Server addMember() {
    members.add(new Server(++lastMember));
    return members.getLast();
  }

  void compact() {
    compacted = revision;
  }

  void startAll() {
    members.forEach(Server::start);
  }

  Image image() {
    var live = keysAt(compacted).stream().map(KeyValue::getModRevision).toList();
    var kept =
        history.stream()
            .filter(
                each -> each.version().mod() > compacted || live.contains(each.version().mod()));
    return new Image(kept.toList(), revision, compacted, new TreeSet<>(users), hasAuth);
  }

  /// The restored cluster has the same id, and a new Raft log.
  void restore(Image backup) {
    history = new ArrayList<>(backup.history);
    revision = backup.revision;
    raftIndex = 5;
  }

  private static KeyValue keyValue(KeyChange change) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(change.key().asByteBuffer()))
        .setValue(ByteString.copyFrom(change.value().asByteBuffer()))
        .setCreateRevision(change.version().create())
        .setModRevision(change.version().mod())
        .setVersion(change.version().version())
        .build();
  }

  List<KeyValue> keysAt(long wanted) {
    var live = new TreeMap<Bytes, KeyChange>();
    history.stream()
        .filter(each -> each.version().mod() <= wanted)
        .forEach(each -> live.put(each.key(), each));
    return live.values().stream()
        .filter(each -> !each.version().isDelete())
        .map(FakeEtcd::keyValue)
        .toList();
  }

  /// A stream that ends with the process of its member.
  static final class Stream implements Link.Responses<Object> {
    private final World world;
    private final @Nullable Server member;
    private final int start;
    private final Supplier<Object> responses;
    boolean isComplete;

    /// @param responses gives null if there is none at present
    Stream(World world, @Nullable Server member, Supplier<Object> responses) {
      this.world = world;
      this.member = member;
      this.start = member == null ? 0 : member.starts;
      this.responses = responses;
    }

    @Override
    public Object next(Duration time) {
      if (!isComplete && hasEnded()) {
        throw MoveException.passing("the stream has broken");
      }
      var response = responses.get();
      if (response == null && !isComplete) {
        world.sleep(time);
      }
      return response;
    }

    @Override
    public boolean hasEnded() {
      return isComplete || member == null || !member.runs || member.starts != start;
    }

    @Override
    public void close() {}
  }

  final class Server implements FakeServer {
    final long id;
    final Url url;
    List<String> advertised;
    boolean runs = true;
    boolean listens = true;
    int starts;
    boolean isLearner;
    boolean missesAlarms;
    boolean hasSilentWatch;
    int maxTxnOps = 128;
    int maxRequestBytes = 1_000;
    long quota = 2L << 30;
    Link.Page keysOfV2 = new Link.Page(404, "");

    /// The answer to each call, if it is not empty.
    String error = "";

    Server(int number) {
      id = 0xa0L + number;
      url = new Url(false, "e" + number, 2379, "");
      advertised = List.of(url.toString());
    }

    void closePort() {
      listens = false;
    }

    void stop() {
      runs = false;
      listens = false;
    }

    void start() {
      starts += runs ? 0 : 1;
      runs = true;
      listens = true;
    }

    @Override
    public boolean demandsCertificate() {
      return demandsCertificate;
    }

    private ResponseHeader header() {
      return ResponseHeader.newBuilder()
          .setClusterId(CLUSTER)
          .setMemberId(id)
          .setRevision(revision)
          .build();
    }

    private void refuseIf(boolean condition, Failure failure) {
      if (condition) {
        // The status code is the one that etcd 3.7 gives for a learner. The caller must decide only
        // by the text of the error.
        throw MoveException.ofCall(url, Status.Code.FAILED_PRECONDITION, null, failure.text());
      }
    }

    /// Returns why a call's token is refused, if it is. In this fake, a token is the time of its
    /// login.
    private Optional<Failure> tokenFailure(Map<String, String> headers) {
      var token = headers.get(Headers.TOKEN);
      if (hasAuth && token == null) {
        return Optional.of(Failure.USER_EMPTY);
      }
      return hasAuth && world.hasPassed(tokenLife, Long.parseLong(token))
          ? Optional.of(Failure.INVALID_TOKEN)
          : Optional.empty();
    }

    @Override
    public Object answer(Url called, String method, Object request, Map<String, String> headers) {
      if (method.startsWith("quorate.")) {
        throw MoveException.ofCall(url, Status.Code.UNIMPLEMENTED, null, "unknown service");
      } else if (!error.isEmpty()) {
        throw MoveException.ofCall(url, Status.Code.UNKNOWN, null, error);
      } else if (((Message) request).getSerializedSize() > maxRequestBytes + (512 << 10)) {
        throw MoveException.ofCall(
            url,
            Status.Code.RESOURCE_EXHAUSTED,
            null,
            "grpc: received message larger than max (2 vs. 1)");
      }
      refuseIf(isLearner && !(request instanceof StatusRequest), Failure.NOT_FOR_LEARNER);
      boolean isLocal =
          request instanceof StatusRequest
              || request instanceof LeaseLeasesRequest
              || request instanceof MemberListRequest;
      refuseIf(
          !hasQuorum() && (!isLocal || headers.containsKey(Headers.HAS_LEADER)), Failure.NO_LEADER);
      if (request instanceof AuthenticateRequest login) {
        refuseIf(!hasAuth, Failure.AUTH_NOT_ENABLED);
        refuseIf(!users.contains(login.getName()), Failure.AUTH_FAILED);
        return log(method, AuthenticateResponse.newBuilder().setToken("" + world.nanos()).build());
      } else if (request instanceof WatchRequest watch) {
        return watch(watch.getCreateRequest().getStartRevision(), tokenFailure(headers));
      }
      tokenFailure(headers).ifPresent(failure -> refuseIf(true, failure));
      if (hasAuth && !(request instanceof LeaseTimeToLiveRequest)) {
        world.sleep(Duration.ofMillis(7)); // so that a token can expire between any two calls
      }
      return switch (request) {
        case RangeRequest range -> range(range);
        case TxnRequest txn -> {
          refuseIf(txn.getFailureCount() > maxTxnOps, Failure.TOO_MANY_OPS);
          yield TxnResponse.getDefaultInstance();
        }
        case StatusRequest _ -> status();
        case MemberListRequest _ -> memberList();
        case LeaseLeasesRequest _ -> {
          var list = LeaseLeasesResponse.newBuilder().setHeader(header());
          leases.keySet().forEach(lease -> list.addLeasesBuilder().setID(lease));
          yield list.build();
        }
        case LeaseTimeToLiveRequest lease ->
            LeaseTimeToLiveResponse.newBuilder()
                .setID(lease.getID())
                .setGrantedTTL(leases.getOrDefault(lease.getID(), 0L))
                .build();
        case SnapshotRequest _ -> snapshot();
        case AlarmRequest alarm -> log(method, alarm(alarm));
        case AuthUserListRequest _ ->
            log(method, AuthUserListResponse.newBuilder().addAllUsers(users).build());
        case AuthUserGetRequest _ -> log(method, AuthUserGetResponse.getDefaultInstance());
        case AuthRoleListRequest _ -> log(method, AuthRoleListResponse.getDefaultInstance());
        default -> throw new AssertionError("this call may hurt etcd: " + method);
      };
    }

    private Object log(String method, Object response) {
      commit(() -> logged.add(method.replace("etcdserverpb.", "")));
      return response;
    }

    private AlarmResponse alarm(AlarmRequest request) {
      var alarm =
          AlarmMember.newBuilder()
              .setMemberID(request.getMemberID())
              .setAlarm(request.getAlarm())
              .build();
      if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
        alarms.add(alarm);
      } else {
        alarms.remove(alarm);
      }
      return AlarmResponse.getDefaultInstance();
    }

    private StatusResponse status() {
      var status =
          StatusResponse.newBuilder()
              .setHeader(header())
              .setRaftIndex(raftIndex)
              .setRaftAppliedIndex(raftIndex)
              .setIsLearner(isLearner)
              .setDbSizeQuota(quota);
      if (!missesAlarms) {
        alarms.forEach(each ->
            status.addErrors(
                "memberID:%s alarm:%s ".formatted(each.getMemberID(), each.getAlarm())));
      }
      return status.build();
    }

    private MemberListResponse memberList() {
      var list = MemberListResponse.newBuilder().setHeader(header());
      for (var member : members) {
        list.addMembersBuilder()
            .setID(member.id)
            .setName(member.url.host())
            .setIsLearner(member.isLearner)
            .addAllClientURLs(member.advertised);
      }
      return list.build();
    }

    private RangeResponse range(RangeRequest request) {
      long wanted = request.getRevision() == 0 ? revision : request.getRevision();
      refuseIf(wanted < compacted, Failure.COMPACTED);
      refuseIf(wanted > revision, Failure.FUTURE_REVISION);
      var response = RangeResponse.newBuilder().setHeader(header());
      if (!request.getCountOnly()) {
        var order = ByteString.unsignedLexicographicalComparator();
        var end = request.getRangeEnd();
        var walked =
            keysAt(wanted).stream()
                .filter(kv -> order.compare(kv.getKey(), request.getKey()) >= 0)
                .filter(kv -> end.equals(Etcd.FIRST_KEY) || order.compare(kv.getKey(), end) < 0)
                .toList();
        walkedKeys += walked.size();
        response.addAllKvs(walked.stream().limit(request.getLimit()).toList());
      }
      return response.build();
    }

    private Stream snapshot() {
      var piece =
          SnapshotResponse.newBuilder().setBlob(ByteString.copyFromUtf8("" + snapshots.size()));
      snapshots.add(image());
      world.sleep(snapshotTime);
      var stream = new Stream(world, this, new ArrayDeque<Object>(List.of(piece.build()))::poll);
      stream.isComplete = true;
      return stream;
    }

    /// The watch gets each change at once, so only a new one can meet a compaction.
    private Stream watch(long start, Optional<Failure> refusal) {
      var first = WatchResponse.newBuilder().setHeader(header()).setCreated(true);
      refusal.ifPresent(failure ->
          first
              .setCanceled(true)
              .setCancelReason("rpc error: code = Unauthenticated desc = " + failure.text()));
      var queue = new ArrayDeque<Object>(List.of(first.build()));
      long[] next = {start};
      boolean isCompacted = start < compacted;
      return new Stream(
          world,
          this,
          () -> {
            var response = WatchResponse.newBuilder().setHeader(header());
            if (!queue.isEmpty() || hasSilentWatch || next[0] > revision) {
              return queue.poll();
            } else if (isCompacted) {
              return response.setCanceled(true).setCompactRevision(compacted).build();
            }
            for (var change : history) {
              if (change.version().mod() >= next[0]) {
                response
                    .addEventsBuilder()
                    .setType(
                        change.version().isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
                    .setKv(keyValue(change));
              }
            }
            next[0] = revision + 1;
            return response.build();
          });
    }

    @Override
    public Link.Page get(String path) {
      return switch (path) {
        case "/metrics" ->
            showsMetrics
                ? new Link.Page(200, "# HELP\netcd_debugging_auth_revision " + authRevision + "\n")
                : new Link.Page(404, "");
        case "/v2/keys" -> keysOfV2;
        default -> new Link.Page(405, "");
      };
    }
  }

  /// How many keys the reads have made etcd walk through.
  long walkedKeys;

  Duration snapshotTime = Duration.ZERO;
}
