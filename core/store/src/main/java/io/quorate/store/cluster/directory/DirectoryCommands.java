package io.quorate.store.cluster.directory;

import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;

/// The commands about the nodes of the cluster, its plan and its feature level.
public final class DirectoryCommands {
  public static final Subject<Directory> SUBJECT = new Subject<>(Directory.class, Directory::new);

  /// The command that records the initial nodes of the cluster. Only the first such command takes
  /// effect.
  public static final CommandType CREATE =
      SUBJECT
          .ofNodes(16, "ClusterMemberAttrSet", NodeEntry.LIST_CODEC::decode)
          .changes(Directory::create);

  public static final CommandType PUBLISH =
      SUBJECT.ofNodes(17, "Publish", Publication.CODEC::decode).changes(Directory::publish);
  public static final CommandType RAISE_LEVEL =
      SUBJECT.ofNodes(18, "ClusterVersionSet", Command::number).runs(Directory::raiseLevel);
  public static final CommandType CHANGE_PLAN =
      SUBJECT.ofClients(28, "ChangePlan", PlanChange.CODEC::decode).answers(Directory::answer);

  /// Raises the feature level of `default` in a cluster that this version has founded, and gives
  /// that group the retention of a new one. It needs [FeatureLevel#FITTING_HISTORY].
  public static final CommandType RAISE_NEW_CLUSTER =
      SUBJECT.ofNodes(54, "RaiseNewCluster", Command::number).runs(Directory::raiseNewCluster);

  private DirectoryCommands() {}
}
