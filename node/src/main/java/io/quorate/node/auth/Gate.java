package io.quorate.node.auth;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.etcd.ServedGroup;
import io.quorate.node.rpc.Rpc;
import io.quorate.node.rpc.RpcMethods;
import io.quorate.store.request.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The one check that all calls of clients pass, before they are routed to a group.
public final class Gate {
  private final Node<Outcome> node;
  private final ServedGroup served;
  private final Floors floors;
  private final int maxTxnOps;
  private final LargeRequests large;
  private final Logins logins;
  private final AuthService service;
  private final LoginService login;
  private final @Nullable Consumer<AuthPorts.AuditRecord> audit;

  /// The open streams and waiting calls. Each is checked again when the policy has changed.
  private final Set<Lasting> lasting = new LinkedHashSet<>();

  /// A call that may outlast its right.
  interface Lasting {
    void onPolicyChange();
  }

  /// @param served that of the group `default`
  public Gate(ServedGroup served, Floors floors, AuthPorts ports, int maxTxnOps) {
    this.node = served.node();
    this.served = served;
    this.maxTxnOps = maxTxnOps;
    this.large = new LargeRequests(maxTxnOps, served.store().heldBytes());
    this.floors = floors;
    this.logins = new Logins(served, ports);
    var passwords = new PasswordQueue(ports.worker());
    this.service = new AuthService(served, floors, ports.passwords(), passwords);
    this.login = new LoginService(served, logins, ports, passwords);
    this.audit = ports.audit();
    floors.onPolicyChange(() -> List.copyOf(lasting).forEach(Lasting::onPolicyChange));
  }

  /// Adds etcd's `Auth` to the methods of the whole cluster.
  public void addTo(Map<String, Rpc> rpcs) {
    service.addTo(rpcs);
    login.addTo(rpcs);
  }

  /// The same methods, for callers who have the right.
  public RpcMethods guard(RpcMethods all) {
    var guarded = new RpcMethods();
    all.unary()
        .forEach((method, rpc) ->
            guarded
                .unary()
                .put(
                    method,
                    (metadata, request, reply) ->
                        new GuardedCall(this, method, rpc, metadata, request, reply).begin()));
    all.streams()
        .forEach((method, rpc) ->
            guarded
                .streams()
                .put(
                    method,
                    (metadata, responses) ->
                        new GuardedStream(this, method, rpc, metadata, responses).begin()));
    return guarded;
  }

  Floors floors() {
    return floors;
  }

  /// Runs an action in the next turn.
  void later(Runnable action) {
    node.after(0, action);
  }

  CheckedCaller caller(String method, Rpc.Metadata metadata, Supplier<Demand> standing) {
    return new CheckedCaller(floors, logins, method, metadata.credentials(), standing);
  }

  LargeRequests.Intake intake(String method, CheckedCaller caller) {
    return large.new Intake(method, caller);
  }

  Demand demand(String method, Rpc.Metadata metadata, Bytes request) {
    return Rules.demand(method, metadata, request, maxTxnOps);
  }

  void add(Lasting call) {
    lasting.add(call);
  }

  void remove(Lasting call) {
    lasting.remove(call);
  }

  /// Writes a line for each group of a call into the audit log, if there is one.
  ///
  /// @param code the gRPC status code; 0 for success
  void audit(String method, Rpc.Metadata metadata, Bytes request, CheckedCaller caller, int code) {
    if (audit != null) {
      var target = AuditTarget.of(method, request, floors.policy());
      for (var group : AuditGroups.of(method, metadata, request, served.store().groups())) {
        audit.accept(
            new AuthPorts.AuditRecord(
                node.wallMillis(),
                caller.name(),
                metadata.credentials().address(),
                group,
                method,
                target,
                code));
      }
    }
  }
}
