package io.quorate.services.calls;

import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.services.auth.AuthPorts;
import io.quorate.services.rpc.CallAudit;
import io.quorate.services.rpc.Effect;
import java.util.ArrayList;
import java.util.List;

/// Writes the lines of one call or stream into the audit log. A change gets its line as soon as it
/// is applied, because the call may last much longer, or fail afterwards.
final class AuditedCall implements CallAudit {
  /// The outcomes that are logged even for reads, in gRPC's and in ZooKeeper's terms.
  private static final List<String> DENIALS =
      List.of("PERMISSION_DENIED", "UNAUTHENTICATED", "NO_AUTH");

  private final AuthPorts.Audit log;
  private final Call call;

  /// The groups for which a change of the current request has already been logged.
  private final List<String> changed = new ArrayList<>(0);

  AuditedCall(AuthPorts.Audit log, Call call) {
    this.log = log;
    this.call = call;
  }

  @Override
  public boolean isOn() {
    return true;
  }

  /// Logs a change of keys, unless the call is a ZooKeeper connection. A tree reports each of its
  /// requests separately, because several requests share one command.
  @Override
  public void onChange(String group, long revision) {
    if (revision != 0 && call.method().effect() != Effect.SERVES_TREE) {
      changed.add(group);
      write(group, call.method().name(), "", List.of(), Code.OK.name(), revision);
    }
  }

  @Override
  public void onTreeRequest(
      String operation, boolean isRead, List<String> identities, String outcome, long revision) {
    if (!isRead || includesRead(outcome)) {
      write(call.groupName(), "ZooKeeper/" + operation, "", identities, outcome, revision);
    }
  }

  /// Writes a line for each group of a request, unless the request has succeeded and its change in
  /// that group is already logged.
  ///
  /// @param request the request's bytes; empty if the request must not be parsed
  void onRequest(Bytes request, Code outcome) {
    if (includesRead(outcome.name()) || !isRead(request)) {
      var target = call.method().targetOf(request, call.calls.policy());

      for (var group : call.groupsOf(request)) {
        if (outcome != Code.OK || !changed.contains(group)) {
          write(group, call.method().name(), target, List.of(), outcome.name(), 0);
        }
      }
    }
    changed.clear();
  }

  private boolean includesRead(String outcome) {
    return log.hasReads() || DENIALS.contains(outcome);
  }

  private boolean isRead(Bytes request) {
    return call.method().effect().isRead()
        || (!request.isEmpty() && call.method().onlyReads(call::demand));
  }

  /// The user's name for the log. While authentication is off, it is the common name of the
  /// client's certificate, if there is one.
  private String user() {
    var commonName = call.metadata().credentials().commonName();
    boolean hasUsers = call.calls.policy().isEnabled();
    return hasUsers || commonName == null ? call.rights().name() : commonName;
  }

  private void write(
      String group,
      String method,
      String target,
      List<String> identities,
      String outcome,
      long revision) {
    log.lines()
        .accept(
            new AuthPorts.AuditRecord(
                call.calls.node.wallMillis(),
                user(),
                String.join(" ", identities),
                call.metadata().credentials().address(),
                group,
                method,
                target,
                outcome,
                revision));
  }
}
