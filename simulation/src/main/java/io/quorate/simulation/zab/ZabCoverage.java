package io.quorate.simulation.zab;

import io.quorate.consensus.Input;
import io.quorate.consensus.Status;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.consensus.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts important situations in runs of Zab.
final class ZabCoverage {
  private final Coverage coverage;
  private final Map<Long, Status> before = new TreeMap<>();

  ZabCoverage(Coverage coverage) {
    this.coverage = coverage;
  }

  void onStart(Member<ZabFold> member) {
    before.remove(member.node());
  }

  void onSend(Member<ZabFold> member, ZabMessage message) {
    switch (message) {
      case ZabMessage.FromLeader said -> {
        switch (said.said()) {
          case Said.Trunc trunc -> coverage.record("TRUNC");
          case Said.Diff diff -> coverage.record("DIFF");
          case Said.Behind behind -> coverage.record("catch-up instead of SNAP");
          default -> {}
        }
      }
      case ZabMessage.AckEpoch answer when !answer.promises() ->
          coverage.record("epoch accepted for another leader");
      case ZabMessage.CEpoch question when isFollowing(member) -> coverage.record("link reopened");
      default -> {}
    }
  }

  private boolean isFollowing(Member<ZabFold> member) {
    var status = before.get(member.node());
    return status != null && isIn(status, "following", "broadcast");
  }

  void onStep(Member<ZabFold> member, List<Input> inputs, List<Emission> emissions, Status after) {
    var status = before.put(member.node(), after);
    if (status == null || !isIn(after, "looking", "election")) {
      return;
    }
    if (isIn(status, "leading", "discovery")) {
      coverage.record("discovery failed");
    } else if (isIn(status, "leading", "broadcast") && inputs.isEmpty()) {
      coverage.record("leader steps down without answers");
    } else if (inputs.stream().anyMatch(input -> isHigherPromise(input, status))) {
      coverage.record("leader steps down for a higher promise");
    }
    if (emissions.stream().anyMatch(ZabCoverage::isTransfer)) {
      coverage.record("leadership transferred");
    }
  }

  private static boolean isIn(Status status, String role, String phase) {
    return status.role().equals(role) && status.phase().equals(phase);
  }

  private static boolean isHigherPromise(Input input, Status status) {
    return isIn(status, "leading", "broadcast")
        && input instanceof Input.Received(var from, ZabMessage.CEpoch question)
        && question.acceptedEpoch() > status.leadership().term();
  }

  private static boolean isTransfer(Emission emission) {
    return emission instanceof Emission.Sent(var to, ZabMessage.Notification notification)
        && to.equals(notification.preferred());
  }
}
