package io.quorate.cli.admin.move;

import io.quorate.api.AlarmRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import java.util.List;
import java.util.TreeSet;

/// Everything that can be checked before a cut-over. The checks change nothing in etcd.
record Checks(Etcd etcd, Target target, Feeder feeder, Notes notes) {

  Findings run(List<OldAddress> addresses) {
    var findings = new Findings();
    checkAlarms(findings);
    if (target.isDefault()) {
      checkCopiedUsers(findings);
    } else {
      checkOwnUsers(findings);
    }
    new AddressCheck(etcd, target, findings).run(addresses);
    var comparison = Comparison.of(etcd, target, feeder::catchUp, notes);
    (comparison.difference().isEmpty() ? findings.passed() : findings.problems())
        .add(comparison.describe());
    return findings;
  }

  private void checkAlarms(Findings findings) {
    for (var alarm : etcd.alarms()) {
      findings
          .problems()
          .add(
              Pause.isPause(alarm)
                  ? "an earlier cut-over has paused etcd"
                  : "etcd has the alarm %s: mend its cause, and run etcdctl alarm disarm"
                      .formatted(alarm.getAlarm()));
    }
    for (var alarm :
        target
            .members()
            .call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
            .getAlarmsList()) {
      findings
          .problems()
          .add("the group has the alarm %s: see quorate status".formatted(alarm.getAlarm()));
    }
  }

  private void checkCopiedUsers(Findings findings) {
    var users = new Users(etcd.members());
    if (users.hash() != target.state().source().users()) {
      findings
          .problems()
          .add(
              "the users or roles of etcd have changed: wait until quorate move follow has copied"
                  + " them");
    } else if (users.mayHidePasswords()) {
      findings
          .warnings()
          .add(
              "etcd 3.4 does not report if a password has changed: if one has, start quorate"
                  + " move follow again, which copies them");
    } else {
      findings.passed().add("Quorate has the users and roles of etcd");
    }
  }

  /// The users of a running cluster are shared by all groups, so those of etcd are not copied.
  private void checkOwnUsers(Findings findings) {
    var ofEtcd = new Users(etcd.members());
    var ofQuorate = new Users(target.members());
    if (!ofQuorate.isEnabled()) {
      if (ofEtcd.isEnabled()) {
        findings
            .warnings()
            .add(
                "authentication is on in etcd, but off in Quorate, so every client can use all"
                    + " keys");
      }
    } else if (!ofEtcd.isEnabled()) {
      findings
          .warnings()
          .add(
              "authentication is on in Quorate, but off in etcd: each client needs a certificate"
                  + " that names a user");
    } else {
      var missing = new TreeSet<>(ofEtcd.names());
      ofQuorate.names().forEach(missing::remove);
      findings
          .warnings()
          .add(
              missing.isEmpty()
                  ? "the passwords and permissions of etcd's users are not compared with those in"
                      + " Quorate"
                  : "these users of etcd cannot log in at Quorate until you add them: "
                      + Text.cell(ByteSequence.of(GroupHealth.names(missing))));
    }
  }
}
