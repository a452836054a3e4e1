package io.quorate.api.errors;

import static io.quorate.api.errors.Consequence.APPLIED;
import static io.quorate.api.errors.Consequence.FORGOTTEN;
import static io.quorate.api.errors.Consequence.REFUSED;
import static io.quorate.api.errors.Consequence.REFUSED_FOR_NOW;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.quorate.api.connection.Headers;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The errors that a program may have to tell apart, each with its status code and its text. An
/// error declares its [Consequence] explicitly if its status code alone would suggest a different
/// one.
///
/// etcd's clients match on etcd's exact messages. Errors that etcd does not have begin with
/// `quorate`.
///
/// Responses carry the names of these constants, and sessions store them. So the names must never
/// change.
public enum Failure {
  EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  TOO_MANY_CHANGES(
      Code.INVALID_ARGUMENT,
      "quorate: the request would change more than %s keys, or %s MiB of stored keys and values: delete in smaller ranges, or move later operations on a deleted range to another request"
          .formatted(WriteLimits.MAX_CHANGES, WriteLimits.MAX_TAKEN_OVER_BYTES >> 20)),
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  LOG_OF_MACHINE(
      Code.FAILED_PRECONDITION,
      "quorate: the history of this group is the log of a machine, as the key quorate/machine/head"
          + " says: the group compacts itself after each snapshot of the machine"),
  WRITE_IN_TREE(
      Code.FAILED_PRECONDITION,
      "quorate: this group is a tree of znodes: write to it with a client of ZooKeeper"),
  MARK_OF_TREE(
      Code.INVALID_ARGUMENT,
      "quorate: the key quorate/zookeeper marks a tree of znodes: choose another key"),
  NOT_A_TREE(
      Code.FAILED_PRECONDITION,
      "quorate: only a group that was never written can become a tree of znodes, and default"
          + " cannot: create another group"),
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
  MEMBER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
  PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  INVALID_PEER_URLS(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  NOT_A_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  LEARNER_NOT_READY(
      Code.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  UNHEALTHY(Code.UNAVAILABLE, REFUSED, "etcdserver: unhealthy cluster"),

  /// A change of members was refused because too few members have started. The code is `UNKNOWN`,
  /// because etcd sends that code for this error (etcd-C9).
  NOT_ENOUGH_STARTED(
      Code.UNKNOWN,
      REFUSED,
      "etcdserver: re-configuration failed due to not enough started members"),
  TOO_MANY_NODES(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the cluster has %s nodes: remove one that is not needed"
          .formatted(WriteLimits.MAX_NODES)),
  FOUNDER_NEVER_STARTED(
      Code.FAILED_PRECONDITION,
      "quorate: a node of --initial-cluster has never started: start it or remove it, see quorate"
          + " member list"),
  MEMBERS_CHANGED(
      Code.FAILED_PRECONDITION,
      "quorate: the members are changing, and too few of those that stay can vote yet: try again"),

  /// A change of members or protocols was refused because the cluster is not ready for it yet: the
  /// required feature level, the directory of nodes or the plan is still missing.
  NO_CHANGES_YET(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: the cluster is not ready for changes of members and protocols yet: try again"),

  /// The bytes are not a valid request. The error text is not one of etcd's, because in etcd gRPC
  /// rejects such bytes first.
  MALFORMED_REQUEST(Code.INTERNAL, REFUSED, "etcdserver: malformed request"),
  /// The command is unknown to this version. The error text is not one of etcd's.
  UNKNOWN_COMMAND(Code.UNIMPLEMENTED, "etcdserver: unknown command"),
  NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster"),
  TOO_MANY_ALARMS(
      Code.RESOURCE_EXHAUSTED,
      "quorate: %s alarms are active: disarm some of them".formatted(WriteLimits.MAX_ALARMS)),
  SESSION_ENDED(Code.NOT_FOUND, FORGOTTEN, "quorate: the session has ended"),
  /// The request's session belongs to another cluster. This cluster has not tried the request, but
  /// the request may have taken effect in the other one.
  FOREIGN_SESSION(Code.NOT_FOUND, "quorate: the session belongs to another cluster"),
  /// The session belongs to a different group than the call. One possible cause is that the
  /// session's group was deleted and created again.
  SESSION_OF_ANOTHER_GROUP(
      Code.NOT_FOUND,
      "quorate: the session belongs to another group: name that group in the metadata"
          + " quorate-group"),
  ACKNOWLEDGED(
      Code.OUT_OF_RANGE,
      FORGOTTEN,
      "quorate: the client has acknowledged this number, so the answer is no longer stored"),
  /// The request with this sequence number will never take effect.
  GIVEN_UP(Code.ABORTED, "quorate: the request was cancelled before it took effect"),
  TOO_MANY_UNACKNOWLEDGED(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the number is more than %s above the acknowledged one: acknowledge earlier answers"
          .formatted(WriteLimits.MAX_UNACKNOWLEDGED)),
  TOO_MANY_ANSWERS(
      Code.RESOURCE_EXHAUSTED,
      REFUSED_FOR_NOW,
      "quorate: the answers to unacknowledged requests take up this user's share of %s MiB, or all of it: acknowledge them"
          .formatted(WriteLimits.MAX_ANSWER_BYTES >> 20)),
  TOO_MANY_SESSIONS(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the lease has %s sessions: use another lease".formatted(WriteLimits.MAX_SESSIONS)),
  NUMBER_REUSED(
      Code.INVALID_ARGUMENT, "quorate: the session has used this number for another request"),
  NOT_AN_ADMIN_SESSION(
      Code.INVALID_ARGUMENT,
      "quorate: a change of users, roles, groups or members needs a session from"
          + " Sessions/OpenAdmin"),
  NO_ADMIN_SESSIONS_YET(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: a change that takes effect once needs version 0.10.0 on all nodes: finish the"
          + " upgrade, or use --write-plainly or writingPlainly()"),
  INVALID_GROUP_NAME(
      Code.INVALID_ARGUMENT,
      "quorate: a group's name has 1 to 63 letters (a-z, A-Z), digits, dots, hyphens or"
          + " underscores, and begins with a letter or digit"),
  GROUP_EXISTS(Code.ALREADY_EXISTS, "quorate: a group with this name exists"),
  GROUP_NOT_FOUND(
      Code.NOT_FOUND, "quorate: there is no group with this name: see quorate group list"),
  RESTORE_NOT_FOUND(
      Code.NOT_FOUND,
      "quorate: the restore was cancelled, or has paused for too long: restore the snapshot again"),
  PART_OUT_OF_ORDER(
      Code.INVALID_ARGUMENT, "quorate: this part of the snapshot does not follow the last one"),
  PARTS_MISSING(Code.FAILED_PRECONDITION, "quorate: the group lacks the last part of the snapshot"),
  FOLLOWING(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: this group follows an etcd, and serves no clients before quorate move cut-over"),
  JUST_RESTORED(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: this group has just been restored, and needs a leader before it serves clients"),
  NOT_NEW(
      Code.FAILED_PRECONDITION,
      "quorate: only a group that was never written can follow an etcd: name a new one with"
          + " --group"),
  DIVERGED(
      Code.FAILED_PRECONDITION,
      "quorate: a change from etcd does not match the keys in the group's copy"),
  TOO_MANY_GROUPS(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the cluster has %s groups: delete one that is not needed"
          .formatted(WriteLimits.MAX_GROUPS)),
  /// The transaction will never take effect. Usually it conflicts with a change or lock of another
  /// client, but one of its groups may also have been restored or created again.
  TRANSACTION_CONFLICT(
      Code.ABORTED,
      "quorate: another client has changed or locked a key that the transaction has read or will"
          + " write: try again"),
  UNSUPPORTED_IN_TRANSACTION(
      Code.INVALID_ARGUMENT,
      "quorate: a transaction can only put, add and delete. Additions and deletes of ranges need"
          + " version 0.10.0 on all nodes"),
  NOT_A_NUMBER(
      Code.FAILED_PRECONDITION,
      "quorate: the transaction adds to a key whose value is not a decimal 64-bit integer"),
  SUM_OVERFLOWS(
      Code.FAILED_PRECONDITION, "quorate: an addition exceeds the range of a 64-bit integer"),
  TOO_MANY_READ_KEYS(
      Code.INVALID_ARGUMENT,
      "quorate: a commit can check and delete at most %s keys in a group, and delete at most %s MiB of keys: use smaller ranges, or read at a read version"
          .formatted(WriteLimits.MAX_READ_KEYS, WriteLimits.MAX_DELETED_KEY_BYTES >> 20)),
  TOO_MANY_TRANSACTIONS(
      Code.RESOURCE_EXHAUSTED,
      REFUSED_FOR_NOW,
      "quorate: the prepared transactions of the group take up more than %s MiB: try again later"
          .formatted(WriteLimits.MAX_PREPARED_BYTES >> 20)),
  LOCKED(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: a transaction across groups has locked these keys for too long: see quorate txn"
          + " list"),
  TRANSACTIONS_LEFT(
      Code.FAILED_PRECONDITION,
      "quorate: the group has transactions that are not finished: see quorate txn list"),
  PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  PROTECTED_TREE(Code.PERMISSION_DENIED, "quorate: this call could bypass the ACLs of a tree"),
  USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  INVALID_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  OLD_TOKEN(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  AUTH_FAILED(
      Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  NO_ROOT_USER(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  NO_ROOT_ROLE(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  USER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  ROLE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  PERMISSION_NOT_GRANTED(
      Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  USER_WITHOUT_PASSWORD(
      Code.UNKNOWN,
      REFUSED,
      "auth: authentication failed, password was given for no password user"),
  /// A user who was added without a password cannot be given one. In this case etcd reports
  /// success, and leaves the user without a password.
  NO_PASSWORD_TO_CHANGE(
      Code.FAILED_PRECONDITION,
      "quorate: this user was added without a password, and cannot get one: add another user, or"
          + " delete this one and add it again"),
  PASSWORD_TOO_LONG(Code.UNKNOWN, REFUSED, "bcrypt: password length exceeds 72 bytes"),
  VERIFY_ONLY_KEY(Code.UNKNOWN, REFUSED, "auth: token signing attempted with verify-only key"),
  POLICY_TOO_LARGE(
      Code.RESOURCE_EXHAUSTED,
      "quorate: a user or role would take up more than 1 MiB, or all of them more than 16 MiB: use"
          + " prefixes, or delete what is not needed"),
  TOO_MANY_WRITABLE_RANGES(
      Code.FAILED_PRECONDITION,
      "quorate: the ranges that this user may write take up more than 256 KiB, which is too much"
          + " for a request with a lease: grant prefixes instead"),

  /// Users or roles have changed during the request. A node that meets this error authorizes the
  /// call again. Clients see it only if that happens too often.
  POLICY_CHANGED(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: users or roles have changed during the request: try again"),

  /// A change of zones or replicas was refused because the group has not reached the feature level
  /// for placement yet.
  NO_PLACEMENT_YET(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: the cluster is not ready for placement yet: try again"),
  DEFAULT_AS_HOME(
      Code.INVALID_ARGUMENT,
      "quorate: the group default cannot have an owner: create another group"),
  HOME_WITHOUT_AUTH(
      Code.FAILED_PRECONDITION,
      "quorate: an owner needs authentication: run quorate auth enable first"),
  OWNERS_NEED_AUTH(
      Code.FAILED_PRECONDITION,
      "quorate: without authentication, the calls of owners would reach the group default: delete"
          + " those users first, also the owners of deleted groups"),
  OWNER_NOT_FOUND(
      Code.FAILED_PRECONDITION,
      "quorate: no user has the name of the owner: see quorate user list, or run quorate user add"
          + " first"),
  OWNER_WITH_ROLE(
      Code.FAILED_PRECONDITION, "quorate: an owner cannot have roles: take another user"),
  SECOND_HOME(
      Code.FAILED_PRECONDITION,
      "quorate: this user owns another group, and can own only one: see quorate group list"),
  TENANT_USER_AS_OWNER(
      Code.FAILED_PRECONDITION,
      "quorate: a tenant's user cannot own a group: take a user of the cluster"),
  TENANT_NEEDS_OWNER(
      Code.FAILED_PRECONDITION,
      "quorate: this group has users or roles of its own, so it needs an owner: delete them first,"
          + " or name another owner"),
  ACROSS_TENANTS(
      Code.FAILED_PRECONDITION,
      "quorate: a tenant's user can only have roles of that tenant, and such a role is only for its"
          + " users and its group: a tenant's names end with @ and the name of its group"),
  TENANT_TOO_LARGE(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the users and roles of this tenant would take up more than 128 KiB, or a user's"
          + " name more than 256 bytes: use prefixes, or delete what is not needed"),
  CONTROL_CHARACTER_IN_NAME(
      Code.INVALID_ARGUMENT,
      "quorate: the name of a tenant's user or role may not have a line break or another control"
          + " character"),

  TOO_MANY_LOGOUTS(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the cluster remembers 10,000 logouts of this user or tenant, so the token stays"
          + " valid until it expires"),
  PASSWORD_TOO_COSTLY(
      Code.INVALID_ARGUMENT,
      "quorate: the bcrypt cost of this hash exceeds both 12 and the node's --bcrypt-cost, so it"
          + " would delay the logins of other tenants: set the password itself"),
  HOME_LOST(Code.NOT_FOUND, "quorate: the group of this user was deleted, or has another owner"),

  /// A call or stream has begun in one group, and would now continue in another.
  HOME_CHANGED(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "quorate: the user's tenant has changed during the call: try again"),
  TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, REFUSED_FOR_NOW, "etcdserver: too many requests"),
  RESPONSE_TOO_LARGE(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the response would exceed the size limit of this node: use a limit or a smaller"
          + " range"),
  WRITTEN_BUT_RESPONSE_TOO_LARGE(
      Code.RESOURCE_EXHAUSTED,
      APPLIED,
      "quorate: the write took effect, but its response would exceed the size limit of this node"),
  /// The group's replica has left this node during the call. A call that writes before it reads,
  /// such as a call for a lock, may have taken effect.
  REPLICA_MOVED(
      Code.UNAVAILABLE, "quorate: the group has left this node during the call: try again"),
  REPLACED_MEANWHILE(
      Code.FAILED_PRECONDITION,
      "quorate: the group was deleted, replaced or recovered during this recovery: see quorate"
          + " group list"),
  RECOVERED_EARLIER(
      Code.FAILED_PRECONDITION,
      APPLIED,
      "quorate: the group is recovered, but the report of that recovery was lost: see quorate"
          + " status"),
  TOO_FEW_NODES(
      Code.FAILED_PRECONDITION,
      "quorate: another change came first, and too few nodes would remain: see quorate status"),
  TOO_MUCH_UNREAD(
      Code.RESOURCE_EXHAUSTED,
      APPLIED,
      "quorate: too many large responses are unread; if this request wrote something, the write"
          + " took effect"),

  NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
  BAD_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  TRANSFER_TIMED_OUT(Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
  TOO_MANY_WAITING_READS(Code.UNAVAILABLE, "quorate: too many reads wait for a revision"),
  /// Only nodes of 0.9.0 send this. Later ones let the stream wait.
  GROUP_JUST_STARTED(
      Code.UNAVAILABLE, "quorate: the group has just started on this node: try again"),
  TOO_MANY_LONG_KEYS(
      Code.RESOURCE_EXHAUSTED,
      "quorate: this node has no memory for more keys above 32 KiB: use shorter keys, delete and"
          + " compact the long ones, or raise --cache-size"),
  SNAPSHOT_STALLED(
      Code.DEADLINE_EXCEEDED,
      "quorate: the snapshot has ended, because none of it was read for a minute: save it again"),
  SNAPSHOT_GIVEN_UP(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the snapshot has ended, because the old data that it kept took too much disk space:"
          + " save it again"),

  // The following errors belong to etcd's lock and election services, which send all errors with
  // the code `UNKNOWN` (etcd-L3).

  /// The caller's key was deleted while the caller waited for the lock.
  LOCK_KEY_DELETED(Code.UNKNOWN, REFUSED, "mutex: session is expired"),
  NOBODY_ELECTED(Code.UNKNOWN, REFUSED, "election: no leader"),
  /// The key of the candidate or leader was deleted.
  NOT_ELECTED(Code.UNKNOWN, REFUSED, "election: not leader"),
  LEADER_KEY_MISSING(Code.UNKNOWN, REFUSED, "\"leader\" field must be provided"),

  // A node sends the following errors with a text that describes the specific case.

  /// A request whose error has no name of its own, and that would fail again.
  INVALID_REQUEST(Code.INVALID_ARGUMENT, "quorate: the request is not valid"),
  /// The metadata of the call are not valid, for example because a session id or a read level
  /// cannot be parsed.
  INVALID_METADATA(Code.INVALID_ARGUMENT, "quorate: the metadata of the call are not valid"),
  /// A valid request whose error has no name of its own. It may succeed once the cluster changes.
  WRONG_STATE(Code.FAILED_PRECONDITION, "quorate: the state of the cluster does not allow this"),
  NOT_SUPPORTED(Code.UNIMPLEMENTED, "quorate: this node does not support the request"),
  /// An administrative call has waited in vain for other nodes. It can be repeated.
  UNFINISHED(Code.UNAVAILABLE, "quorate: the change has not finished yet"),
  /// An administrative call was aborted because another change came first.
  OVERTAKEN(Code.ABORTED, "quorate: another change came first"),
  /// A group that takes part in a transaction is missing. The code differs from that of
  /// [#GROUP_NOT_FOUND], because the call's own group does exist.
  PARTICIPANT_NOT_FOUND(Code.FAILED_PRECONDITION, "quorate: a group of the transaction is missing"),
  TRANSACTION_NOT_FOUND(Code.NOT_FOUND, "quorate: the transaction is not prepared in any group"),
  REVISION_NOT_REACHED(Code.UNAVAILABLE, "quorate: this node has not reached the revision in time"),
  TOO_MANY_LEASES(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the group has too many leases for the memory of this node: revoke some, let keys"
          + " share a lease, or give the nodes a larger heap"),
  NO_ROOM_FOR_SESSION(
      Code.RESOURCE_EXHAUSTED,
      "quorate: the group has too many sessions and leases for the memory of this node: close"
          + " clients, revoke leases, or give the nodes a larger heap"),
  TOO_MANY_WATCHES(
      Code.RESOURCE_EXHAUSTED,
      REFUSED_FOR_NOW,
      "quorate: watches take up too much memory on this node: cancel some, or use another node"),
  TOO_MANY_BACKUPS(Code.RESOURCE_EXHAUSTED, "quorate: this node is sending too many backups"),
  /// The node has ended the call because it is short of memory. The code is `UNAVAILABLE`, because
  /// etcd's Go client does not resume a watch after `RESOURCE_EXHAUSTED`.
  EVICTED(Code.UNAVAILABLE, "quorate: the node has ended this call, because it is short of memory"),
  REPLICA_DAMAGED(Code.DATA_LOSS, "quorate: the replica is damaged"),
  DEFRAGMENTATION_FAILED(Code.UNKNOWN, "quorate: the defragmentation has failed"),

  // The following errors end calls that got no result, for example for lack of a leader or after a
  // timeout (etcd-14, 16, 17).

  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
  NO_LEADER_IN_TIME(Code.DEADLINE_EXCEEDED, "context deadline exceeded"),
  TIMED_OUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
  TIMED_OUT_AT_LEADER_CHANGE(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
  TIMED_OUT_DISCONNECTED(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),
  /// The node is out of service. It appends the cause to the text of this error.
  OUT_OF_SERVICE(Code.UNAVAILABLE, REFUSED_FOR_NOW, "etcdserver: this node is out of service"),
  NO_REPLICA(
      Code.UNAVAILABLE,
      REFUSED_FOR_NOW,
      "etcdserver: this node is out of service: it has no replica of the group at present: use"
          + " another node"),

  // Only etcd or gRPC sends the following errors. Details may follow their text.

  NOT_FOR_LEARNER(Code.UNAVAILABLE, REFUSED_FOR_NOW, "etcdserver: rpc not supported for learner"),
  UNKNOWN_METHOD(Code.UNIMPLEMENTED, "Method not found"),
  MESSAGE_TOO_LARGE(Code.RESOURCE_EXHAUSTED, "gRPC message exceeds maximum size"),

  // The client detects the following errors itself, and words its own messages for them.

  UNREACHABLE(Code.UNAVAILABLE, REFUSED_FOR_NOW, "quorate: cannot connect"),
  NO_ANSWER(Code.DEADLINE_EXCEEDED, "quorate: the node did not answer in time"),
  LOGIN_TIMED_OUT(
      Code.DEADLINE_EXCEEDED,
      REFUSED_FOR_NOW,
      "the login did not finish in time: it needs a leader and a quorum"),
  UNKNOWN_AUTHORITY(Code.UNAUTHENTICATED, "quorate: the node's certificate is from an unknown CA"),
  CERTIFICATE_REFUSED(Code.UNAUTHENTICATED, "quorate: the node refuses the client certificate");

  private static final Map<String, Failure> BY_NAME =
      Arrays.stream(values()).collect(toUnmodifiableMap(Failure::name, each -> each));

  private final Code code;

  /// What a client can conclude from this failure, or null if that follows from the status code.
  private final @Nullable Consequence consequence;

  private final String text;

  Failure(Code code, String text) {
    this(code, null, text);
  }

  Failure(Code code, @Nullable Consequence consequence, String text) {
    this.code = code;
    this.consequence = consequence;
    this.text = text;
  }

  /// Recognizes the error of a response; null if this version does not know it.
  ///
  /// @param name the value of [Headers#ERROR]. etcd does not send that header, so its errors are
  ///   recognized by their text
  public static @Nullable Failure of(@Nullable String name, String text) {
    return name == null ? withText(text) : BY_NAME.get(name);
  }

  /// The failure whose text is the longest prefix of a message; null if there is none.
  private static @Nullable Failure withText(String message) {
    return Arrays.stream(values())
        .filter(each -> each.begins(message))
        .max(Comparator.comparingInt(each -> each.text.length()))
        .orElse(null);
  }

  private boolean begins(String message) {
    return message.startsWith(text)
        && (message.length() == text.length() || ": ".indexOf(message.charAt(text.length())) >= 0);
  }

  public Code code() {
    return code;
  }

  /// Returns what a client can conclude from this failure about its write.
  ///
  /// @param sent the code of the response. etcd's locks and elections send all errors as `UNKNOWN`
  public Consequence consequence(Code sent) {
    return consequence == null ? Consequence.of(sent) : consequence;
  }

  public String text() {
    return text;
  }
}
