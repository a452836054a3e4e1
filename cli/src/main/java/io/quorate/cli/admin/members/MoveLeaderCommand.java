package io.quorate.cli.admin.members;

import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Changes;
import io.quorate.client.Member;
import io.quorate.client.Placement;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.store.cluster.directory.GroupEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "move-leader",
    description = {
      "Makes another node the leader, for example before maintenance.",
      "For ten minutes after that, the leaders of all groups stay where they are unless a node"
          + " fails.",
      "If you name endpoints, include the current leader."
    },
    exitCodeList = {"0:the node leads", "1:failed", "2:wrong usage"})
public final class MoveLeaderCommand extends ClusterCommand {

  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description = "The name or the hexadecimal ID of the new leader. See quorate member list.")
  String node = "";

  @Override
  public Integer call() {
    try (var client = cluster.connectToEachNode()) {
      var target = MemberNames.find(client.maintenance().members(), node);
      try {
        leader(client).maintenance().moveLeader(target.nodeId());
      } catch (QuorateException.Refused e) {
        explainIfNoVoter(client, target);
        throw e;
      }
      output.result(Json.object("leader", Text.id(target.nodeId())), target.name() + " leads");
      return 0;
    }
  }

  /// Names the group's voters if the target is not one of them. With placement, a member may vote
  /// in some groups only.
  private void explainIfNoVoter(QuorateClient client, Member target) {
    Placement placement;
    try {
      placement = client.inGroup(GroupEntry.DEFAULT).membership().placement();
    } catch (QuorateException e) {
      return; // the caller reports the refusal even without this explanation
    }
    var group = placement.group(cluster.groupName()).orElse(null);
    if (group != null && !group.voters().contains(target.nodeId())) {
      var voters =
          placement.changes().nodes().stream()
              .map(Changes.Node::member)
              .filter(member -> group.voters().contains(member.nodeId()))
              .map(Member::name)
              .sorted()
              .toList();
      output.note(
          "%s does not vote in the group %s. Choose one of %s."
              .formatted(target.name(), group.name(), String.join(", ", voters)));
    }
  }

  /// Returns the client of the endpoint that leads, because any other endpoint would refuse to move
  /// the leadership.
  private static QuorateClient leader(QuorateClient client) {
    for (int i = 0; i < client.addresses().size(); i++) {
      try {
        var status = client.only(i).status();
        if (status.replicas().stream().anyMatch(each -> each.leaderNodeId() == status.nodeId())) {
          return client.only(i);
        }
      } catch (QuorateException e) {
        // This endpoint does not answer, but another one may be the leader.
      }
    }
    return client; // the request will then be refused, with the reason why no leader was found
  }
}
