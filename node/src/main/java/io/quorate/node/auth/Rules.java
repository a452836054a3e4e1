package io.quorate.node.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.QueueRange;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.etcd.ServedGroup.Reader;
import io.quorate.node.etcd.WatchedKeys;
import io.quorate.node.queue.QueueServices;
import io.quorate.node.rpc.Rpc;
import io.quorate.node.rpc.RpcError;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.KeyRange;
import io.quorate.store.request.Request;
import io.quorate.store.request.Validation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The right that each method needs (etcd-A8 to A14; etcd-L10). The gate denies a method without a
/// rule.
///
/// Rights to sessions and leases are not here. They depend on the state of the group, which checks
/// them when it applies the command.
public final class Rules {
  /// Computes the demand of a request.
  interface Rule {
    Demand of(Rpc.Metadata metadata, Bytes request)
        throws MalformedException, InvalidProtocolBufferException;
  }

  static final String TXN = "etcdserverpb.KV/Txn";
  static final String WATCH = "etcdserverpb.Watch/Watch";

  private static final Rule OPEN = (_, _) -> Demand.NOTHING;
  private static final Rule ROOT = (_, _) -> Demand.ROOT;
  private static final Rule ROOT_READS = (_, _) -> Demand.ROOT.checked();
  private static final Rule USER = (metadata, _) -> in(metadata).demand();

  /// The service limits its answer to what the caller may read.
  private static final Rule FILTERED = (metadata, _) -> in(metadata).demand().repeated();

  private static final Map<String, Rule> BY_METHOD = new TreeMap<>();

  /// These methods are not in [#BY_METHOD]. Their rule also depends on the node's limits.
  private static final Map<String, Reader<Request.Op>> OPERATIONS = new TreeMap<>();

  static {
    addKeys();
    addQueues();
    addCluster();
    addAuth();
  }

  private Rules() {}

  /// The full names of the methods that have a rule.
  public static Set<String> methods() {
    var all = new TreeSet<>(BY_METHOD.keySet());
    all.addAll(OPERATIONS.keySet());
    return all;
  }

  /// Whether all requests of a method need a user.
  static boolean needsUser(String method) {
    return !OPEN.equals(BY_METHOD.get(method));
  }

  /// What a request needs.
  static Demand demand(String method, Rpc.Metadata metadata, Bytes request, int maxTxnOps) {
    var operation = OPERATIONS.get(method);
    var rule = BY_METHOD.get(method);
    try {
      if (operation != null) {
        return op(metadata, operation.read(request), maxTxnOps);
      }
      return rule == null ? Demand.invalid(Failure.PERMISSION_DENIED) : rule.of(metadata, request);
    } catch (MalformedException | InvalidProtocolBufferException e) {
      return Demand.invalid(Failure.MALFORMED_REQUEST);
    }
  }

  /// What a stream needs before its first request. A watch stream in `default` needs nothing,
  /// because etcd's clients expect a refusal for each watcher (etcd-A14).
  static Demand demandToOpen(String method, Rpc.Metadata metadata) {
    if (ROOT_READS.equals(BY_METHOD.get(method))) {
      return Demand.ROOT;
    }
    boolean isOpen = method.equals(WATCH) && metadata.groupName().equals(GroupEntry.DEFAULT);
    return isOpen ? Demand.NOTHING : in(metadata).demand();
  }

  /// The status of a denial. etcd's locks and elections have no codes of their own (etcd-L3).
  static RpcError errorOf(String method, Failure denial) {
    boolean hasCode = !method.startsWith("v3");
    return hasCode ? RpcError.of(denial) : new RpcError(Code.UNKNOWN.number(), denial.text());
  }

  private static void add(String service, Rule rule, String... methods) {
    for (var method : methods) {
      BY_METHOD.put(service + "/" + method, rule);
    }
  }

  private static KeyUses in(Rpc.Metadata metadata) {
    return new KeyUses(metadata.groupName());
  }

  private static void addKeys() {
    var kv = "etcdserverpb.KV";
    OPERATIONS.put(kv + "/Range", Request.Range::read);
    OPERATIONS.put(kv + "/RangeStream", Request.Range::read);
    OPERATIONS.put(kv + "/Put", Request.Put::read);
    OPERATIONS.put(kv + "/DeleteRange", Request.DeleteRange::read);
    OPERATIONS.put(TXN, Request.Txn::read);
    add(kv, ROOT, "Compact");
    add("etcdserverpb.Watch", Rules::watch, "Watch");
    add("etcdserverpb.Lease", USER, "LeaseGrant", "LeaseRevoke", "LeaseKeepAlive");
    add("etcdserverpb.Lease", FILTERED, "LeaseTimeToLive", "LeaseLeases");
    add("quorate.v1.Sessions", USER, "Open", "Settle", "Acknowledge", "TieLease");
    add("quorate.v1.Transactions", Rules::commit, "Commit");
    add("quorate.v1.Transactions", Rules::reserve, "Reserve");
    add("quorate.v1.Transactions", (_, _) -> Demand.ANY_USER, "Resolve");
    add("quorate.v1.Transactions", ROOT_READS, "List");
  }

  /// As in etcd, an invalid request gets its own error, even without a user (etcd-8).
  private static Demand op(Rpc.Metadata metadata, Request.Op op, int maxTxnOps) {
    var invalid = Validation.check(op, maxTxnOps);
    if (invalid != null) {
      return Demand.invalid(invalid);
    }
    var demand = in(metadata).add(op).demand();
    boolean isRead =
        op instanceof Request.Range || (op instanceof Request.Txn txn && txn.isReadOnly());
    return isRead ? demand.checked() : demand;
  }

  private static Demand watch(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var request = WatchRequest.parseFrom(bytes.asByteBuffer());
    if (!request.hasCreateRequest()) {
      return Demand.NOTHING;
    }
    return in(metadata).read(WatchedKeys.of(request.getCreateRequest())).demand();
  }

  private static Demand commit(Rpc.Metadata metadata, Bytes bytes)
      throws MalformedException, InvalidProtocolBufferException {
    var uses = new ArrayList<Demand.Use>();
    for (var part : CommitRequest.parseFrom(bytes.asByteBuffer()).getPartsList()) {
      var keys = new KeyUses(part.getGroup());
      part.getReadsList()
          .forEach(seen -> keys.read(KeyUses.range(seen.getKey(), seen.getRangeEnd())));
      var writes = TxnRequest.newBuilder().addAllSuccess(part.getWritesList()).build();
      uses.add(keys.add(Request.Txn.read(Bytes.of(writes.toByteArray()))).use());
    }
    var demand = Demand.of(uses);
    return metadata.sequence() == null ? demand.checked() : demand;
  }

  /// The service skips the ranges that the caller may not write.
  private static Demand reserve(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var parts = ReserveRequest.parseFrom(bytes.asByteBuffer()).getPartsList();
    return Demand.of(parts.stream().map(part -> new KeyUses(part.getGroup()).use()).toList());
  }

  private static void addQueues() {
    var lock = "v3lockpb.Lock";
    add(
        lock,
        (metadata, request) ->
            own(metadata, LockRequest.parseFrom(request.asByteBuffer()).getName()),
        "Lock");
    add(
        lock,
        (metadata, request) ->
            in(metadata)
                .write(KeyUses.key(UnlockRequest.parseFrom(request.asByteBuffer()).getKey()))
                .demand(),
        "Unlock");
    var election = "v3electionpb.Election";
    add(
        election,
        (metadata, request) ->
            own(metadata, CampaignRequest.parseFrom(request.asByteBuffer()).getName()),
        "Campaign");
    add(
        election,
        (metadata, request) ->
            lead(metadata, ProclaimRequest.parseFrom(request.asByteBuffer()).getLeader()),
        "Proclaim");
    add(
        election,
        (metadata, request) ->
            lead(metadata, ResignRequest.parseFrom(request.asByteBuffer()).getLeader()),
        "Resign");
    add(election, Rules::observe, "Leader", "Observe");
    add("quorate.v1.Queues", Rules::enter, "Enter");
    add("quorate.v1.Queues", Rules::await, "Await");
  }

  private static KeyRange queueOf(ByteString name) {
    var keys = QueueServices.keysOf(name);
    return KeyUses.range(keys.getKey(), keys.getRangeEnd());
  }

  private static Demand own(Rpc.Metadata metadata, ByteString name) {
    return in(metadata).readAndWrite(queueOf(name)).demand().checked();
  }

  private static Demand lead(Rpc.Metadata metadata, LeaderKey leader) {
    return in(metadata).readAndWrite(KeyUses.key(leader.getKey())).demand();
  }

  private static Demand observe(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var name = LeaderRequest.parseFrom(bytes.asByteBuffer()).getName();
    return in(metadata).read(queueOf(name)).demand().checked();
  }

  private static Demand enter(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var request = EnterRequest.parseFrom(bytes.asByteBuffer());
    return waiting(metadata, request.getRange())
        .readAndWrite(KeyUses.key(request.getKey()))
        .demand()
        .checked();
  }

  private static Demand await(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var request = AwaitRequest.parseFrom(bytes.asByteBuffer());
    return waiting(metadata, request.getRange())
        .read(KeyUses.key(request.getKey()))
        .demand()
        .checked();
  }

  private static KeyUses waiting(Rpc.Metadata metadata, QueueRange queue) {
    return in(metadata).read(KeyUses.range(queue.getKey(), queue.getRangeEnd()));
  }

  private static void addCluster() {
    add("etcdserverpb.Cluster", USER, "MemberList");
    add("etcdserverpb.Cluster", ROOT, "MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote");
    var maintenance = "etcdserverpb.Maintenance";
    add(maintenance, USER, "Status");
    add(maintenance, Rules::alarm, "Alarm");
    add(maintenance, ROOT, "Defragment", "MoveLeader", "Downgrade");
    add(maintenance, ROOT_READS, "Hash", "HashKV", "Snapshot");
    add("quorate.v1.Inspect", USER, "Status");
    add("quorate.v1.Groups", (_, _) -> Demand.ANY_USER.repeated(), "List", "Overview");
    add("quorate.v1.Groups", ROOT, "Create", "Delete", "Switch", "MoveLeader");
    add("quorate.v1.Members", ROOT, "Replace", "Changes");
    add("quorate.v1.Backups", ROOT_READS, "Save");
  }

  private static Demand alarm(Rpc.Metadata metadata, Bytes bytes) throws MalformedException {
    boolean onlyLists = Request.ChangeAlarm.read(bytes).action() == Request.ChangeAlarm.Action.GET;
    return onlyLists ? in(metadata).demand() : Demand.ROOT;
  }

  private static void addAuth() {
    var auth = "etcdserverpb.Auth";
    add(auth, OPEN, "Authenticate", "AuthStatus");
    add(auth, ROOT, "AuthEnable", "AuthDisable");
    add(
        auth,
        ROOT,
        "UserAdd",
        "UserDelete",
        "UserChangePassword",
        "UserGrantRole",
        "UserRevokeRole");
    add(auth, ROOT, "RoleAdd", "RoleDelete", "RoleGrantPermission", "RoleRevokePermission");
    add(auth, ROOT_READS, "UserList", "RoleList");
    add(auth, Rules::userGet, "UserGet");
    add(auth, Rules::roleGet, "RoleGet");
  }

  private static Demand userGet(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var name = AuthUserGetRequest.parseFrom(bytes.asByteBuffer()).getName();
    return Demand.ofUser(user -> user.name().equals(name)).checked();
  }

  private static Demand roleGet(Rpc.Metadata metadata, Bytes bytes)
      throws InvalidProtocolBufferException {
    var role = AuthRoleGetRequest.parseFrom(bytes.asByteBuffer()).getRole();
    var holder = Demand.ofUser(user -> user.roles().contains(role));
    return new Demand(holder.suffices(), List.of(in(metadata).use()), Demand.Answer.CHECKED, null);
  }
}
