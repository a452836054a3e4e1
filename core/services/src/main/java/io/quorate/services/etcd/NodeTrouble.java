package io.quorate.services.etcd;

import io.quorate.node.Fitness;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.users.Rights;
import java.util.ArrayList;
import java.util.List;

/// Why this node does not serve a group as it should. All lists are empty if it does.
///
/// @param refusals why other nodes reject this one
public record NodeTrouble(List<String> ofDisk, List<String> ofReplica, List<String> refusals) {
  public static NodeTrouble of(ServedGroup served) {
    var node = served.node();
    var disks = node.diskStates();
    var why = node.outOfService();
    var ofDisk = new ArrayList<String>();
    var refusals = new ArrayList<>(node.refusedBy().values());
    if (disks.hangs()) {
      ofDisk.add(disks.describeHang());
    } else if (why != null && refusals.isEmpty() && node.group().fitness() != Fitness.DISK_FULL) {
      refusals.add(why);
    }
    if (disks.isFull(node.id())) {
      ofDisk.add(disks.describeFull(node.id()));
    }
    var ofReplica =
        served.group().fitness() == Fitness.BEHIND
            ? List.of(
                "its replica of the group %s is catching up, and serves no clients"
                    .formatted(served.name()))
            : List.<String>of();
    return new NodeTrouble(ofDisk, ofReplica, refusals);
  }

  /// The rights that decide which warnings a caller gets. A caller that is neither a user nor
  /// trusted gets none of those for root, because they name znodes that ACLs may hide from it.
  public static Rights rightsForWarnings(Rpc.Metadata metadata) {
    var permit = metadata.caller().permit();
    return permit.user() == null && !metadata.credentials().isTrusted()
        ? Rights.NONE
        : permit.rights();
  }
}
