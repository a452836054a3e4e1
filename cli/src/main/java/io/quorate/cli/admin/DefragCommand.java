package io.quorate.cli.admin;

import io.quorate.cli.admin.health.EachNode;
import io.quorate.cli.options.ClusterCommand;
import picocli.CommandLine.Command;

@Command(
    name = "defrag",
    description = {
      "Defragments one node after another, to release the space of deleted data.",
      "Asks all members unless --endpoints is given. Large stores need a longer --timeout."
    },
    exitCodeList = {"0:done at every endpoint", "1:an endpoint failed", "2:wrong usage"})
public final class DefragCommand extends ClusterCommand {

  @Override
  public Integer call() {
    return EachNode.run(cluster, output, "defragmented", node -> node.maintenance().defragment());
  }
}
