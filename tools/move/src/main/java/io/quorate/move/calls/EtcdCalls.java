package io.quorate.move.calls;

import io.grpc.MethodDescriptor;
import io.quorate.api.AlarmRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The list of all calls that a move may send to etcd. [MemberClient] refuses anything else.
///
/// A member of etcd that cannot apply an entry of the Raft log crashes, and crashes again at each
/// restart. So a call that enters the log must be known to etcd 3.4, whichever version the called
/// member has. That rules out `Auth/AuthStatus`. `docs/guides/move-a-running-etcd.md` lists what
/// each call costs.
public final class EtcdCalls {
  /// The calls that only read, and leave no entry in the Raft log.
  public static final List<String> READS =
      List.of(
          "KV/Range",
          "KV/Txn",
          "Watch/Watch",
          "Lease/LeaseLeases",
          "Lease/LeaseTimeToLive",
          "Cluster/MemberList",
          "Maintenance/Status",
          "Maintenance/Snapshot",
          "GET /metrics",
          "GET /v2/keys",
          "GET /v3/maintenance/status");

  /// The calls that enter the Raft log, but change no keys, leases or users.
  public static final List<String> LOGGED =
      List.of(
          "Auth/Authenticate", "Auth/UserList", "Auth/UserGet", "Auth/RoleList", "Auth/RoleGet");

  /// The call that begins and ends the pause of etcd's writes during a cut-over.
  public static final String PAUSE = "Maintenance/Alarm";

  private EtcdCalls() {}

  static void require(MethodDescriptor<?, ?> method, @Nullable Object request) {
    var name = method.getFullMethodName().replace("etcdserverpb.", "");
    boolean isHarmless =
        switch (request) {
          case AlarmRequest alarm -> Pause.isPause(alarm.getAlarm(), alarm.getMemberID());
          case TxnRequest txn ->
              txn.getSuccessCount() == 0
                  && txn.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
          case null, default -> true;
        };
    if (!isHarmless) {
      throw new IllegalStateException("a move must not send this request to etcd: " + name);
    }
    require(name);
  }

  static void require(String name) {
    if (!READS.contains(name) && !LOGGED.contains(name) && !name.equals(PAUSE)) {
      throw new IllegalStateException("a move must not send this call to etcd: " + name);
    }
  }
}
