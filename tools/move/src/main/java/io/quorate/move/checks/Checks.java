package io.quorate.move.checks;

import io.quorate.api.AlarmRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.base.Risk;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.EtcdUsers;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.QuorateUsers;
import io.quorate.move.calls.Target;
import io.quorate.move.calls.UserListing;
import io.quorate.move.copy.Comparison;
import io.quorate.move.copy.Feeder;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Url;
import io.quorate.store.cluster.users.Tenant;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Everything that can be checked before a cut-over. The checks change nothing in etcd.
public final class Checks {
  /// The maximum number of user names that a finding lists. More would make its line unreadable.
  private static final int MAX_NAMES = 10;

  private static final String AUTHENTICATION_IS_OFF =
      "authentication is on in etcd, but off in Quorate, so every client can use all keys";

  private final Etcd etcd;
  private final Target target;
  private final ProgressLog log;
  private final Findings findings;

  public Checks(Migration migration, List<Risk> accepted) {
    this.findings = new Findings(accepted);
    this.etcd = migration.etcd();
    this.target = migration.target();
    this.log = migration.log();
  }

  /// Runs all checks, and returns their findings.
  ///
  /// @param roster the inventory of etcd's members, which this call fills
  public Findings run(EtcdInventory roster, Feeder feeder) {
    roster.survey(findings);
    checkAlarms();
    if (target.getsUsers()) {
      checkCopiedUsers();
    }
    if (!target.isDefault()) {
      checkLogins();
    }
    var nodes = NodeFacts.askAll(target, findings);
    var side = etcd.members().side();
    new AddressCheck(side, target, nodes, findings).run(roster.clientUrls());
    var voters =
        roster.watched().stream()
            .map(EtcdInventory.Watched::address)
            .filter(address -> !address.status().getIsLearner())
            .toList();
    new ClientCheck(side, target.members().side(), voters, nodes, findings).run();
    var comparison = Comparison.of(etcd, target, feeder::catchUp, log);
    (comparison.difference().isEmpty() ? findings.passed() : findings.problems())
        .add(comparison.describe());
    return findings;
  }

  /// Runs the checks before the first copy: the nodes must already refuse the clients that etcd
  /// refuses. A group that follows etcd serves no keys, but a backup of all groups contains them.
  public Findings beforeCopy() {
    if (!target.isDefault()
        && etcd.atCurrentMember(EtcdUsers::isEnabled)
        && !QuorateUsers.isEnabled(target.members())) {
      findings.risk(Risk.OPEN_ACCESS, AUTHENTICATION_IS_OFF);
    }
    var side = etcd.members().side();
    var urls =
        Url.parseAll(etcd.members().urls()).stream()
            .filter(url -> side.refusal(url, url.host(), true).isEmpty())
            .toList();
    if (urls.stream().anyMatch(Url::isTls)) {
      var nodes = NodeFacts.askAll(target, findings);
      ClientCheck.compareAdmission(side, urls, target.members().side(), nodes, findings);
    }
    return findings;
  }

  private void checkAlarms() {
    for (var alarm : etcd.alarms()) {
      if (Pause.isPause(alarm)) {
        findings.problem("an earlier cut-over has paused etcd");
      } else {
        findings.problem(
            "etcd has the alarm %s: remove its cause, and run etcdctl alarm disarm",
            alarm.getAlarm());
      }
    }
    target
        .members()
        .call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
        .getAlarmsList()
        .forEach(alarm ->
            findings.problem("the group has the alarm %s: see quorate status", alarm.getAlarm()));
  }

  private void checkCopiedUsers() {
    long copied = target.state().source().users();
    var users = EtcdUsers.read(etcd, copied);
    if (users.hash() != copied) {
      findings.problem(
          "the users or roles of etcd have changed: wait until quorate move follow has copied"
              + " them");
    } else if (users.isListed() && !new UserListing(etcd.members()::call).names().isEmpty()) {
      findings.risk(
          Risk.OTHER_USERS,
          "etcd shows no metrics at its client URL, so a new password goes unnoticed: if one has"
              + " changed, start quorate move follow again, which copies them");
    } else {
      findings.ok("Quorate has the users and roles of etcd");
    }
  }

  /// Compares the authentication of both sides, for a group other than `default`. A group without
  /// an owner uses the users of the cluster, so those of etcd are not copied.
  private void checkLogins() {
    boolean isOnInEtcd = etcd.atCurrentMember(EtcdUsers::isEnabled);
    boolean isOnInQuorate = QuorateUsers.isEnabled(target.members());
    if (isOnInEtcd && !isOnInQuorate) {
      findings.risk(Risk.OPEN_ACCESS, AUTHENTICATION_IS_OFF);
    } else if (isOnInQuorate && !isOnInEtcd) {
      findings.warn(
          "authentication is on in Quorate, but off in etcd: each client needs a certificate that"
              + " names a user");
    } else if (isOnInEtcd && target.getsUsers()) {
      checkFullNames();
    } else if (isOnInEtcd) {
      var missing = new TreeSet<>(new UserListing(etcd.members()::call).names());
      new UserListing(target.members()::call).names().forEach(missing::remove);
      if (!missing.isEmpty()) {
        findings.warn(
            "these users of etcd cannot log in at Quorate until you add them: %s", some(missing));
      }
      findings.risk(
          Risk.OTHER_USERS,
          "the passwords and permissions of etcd's users are not copied: check those in Quorate");
    }
  }

  /// Reports the users that have no counterpart `NAME@GROUP` in etcd. A program keeps its login
  /// across the cut-over only if it already uses that full name.
  private void checkFullNames() {
    var names = new UserListing(etcd.members()::call).names();
    var renamed =
        names.stream()
            .filter(name -> !names.contains(Tenant.fullName(name, target.group())))
            .toList();
    if (renamed.isEmpty()) {
      findings.warn(
          "after the cut-over, only logins that end with @%s reach the group", target.group());
    } else {
      findings.risk(
          Risk.OTHER_USERS,
          "after the cut-over, these users must log in as NAME@%s: %s. Add such users to etcd, and"
              + " switch the programs to them first",
          target.group(),
          some(renamed));
    }
  }

  private String some(Collection<String> names) {
    return log.display(String.join(", ", names.stream().limit(MAX_NAMES).toList()))
        + (names.size() > MAX_NAMES ? " and %s more".formatted(names.size() - MAX_NAMES) : "");
  }
}
