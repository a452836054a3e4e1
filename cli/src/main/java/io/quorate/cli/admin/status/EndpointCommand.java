package io.quorate.cli.admin.status;

import io.quorate.cli.admin.health.EachNode;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import picocli.CommandLine.Command;

@Command(
    name = "endpoint",
    description = "Checks nodes.",
    subcommands = {EndpointCommand.Health.class, StatusCommand.class, HashKvCommand.class})
public final class EndpointCommand extends CommandGroup {
  @Command(
      name = "health",
      description =
          "Reads from each node, which needs a leader and a quorum. Asks all members unless"
              + " --endpoints is given.",
      exitCodeList = {"0:every endpoint is healthy", "1:an endpoint is not", "2:wrong usage"})
  static final class Health extends ClusterCommand {
    private static final Query ANY = Query.of(KeyRange.single(ByteSequence.of("health")));

    @Override
    public Integer call() {
      return EachNode.run(cluster, output, "healthy", Health::read);
    }

    /// Checks the health of a node by reading a key. A denied permission counts as healthy, as in
    /// etcdctl, because a node asks the leader before it denies one.
    private static void read(QuorateClient node) {
      try {
        node.get(ANY);
      } catch (QuorateException e) {
        if (!e.code().equals("PERMISSION_DENIED")) {
          throw e;
        }
      }
    }
  }
}
