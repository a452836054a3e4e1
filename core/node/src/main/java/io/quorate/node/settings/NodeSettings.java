package io.quorate.node.settings;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.journal.Journal;
import io.quorate.node.peers.Members;
import java.util.function.Function;
import java.util.function.IntFunction;

/// The settings that stay fixed while a node runs.
///
/// @param self this node's id, unless it has joined with another one
/// @param members the nodes that the cluster began with, or those that an empty node asks to join
/// @param firstEra the settings with which a new cluster begins
/// @param protocols finds a protocol by the number of a group and by its name
/// @param version the software version, which is only shown to people
/// @param snapshotBytes see `ReplicaSettings`
/// @param catchUpBytesPerSecond the limit for the images that the node receives
public record NodeSettings(
    long self,
    Members members,
    FirstEra firstEra,
    IntFunction<Function<String, Protocol>> protocols,
    String version,
    Self.Timing timing,
    Self.Limits limits,
    LogBudgets budgets,
    Journal.Options journal,
    long snapshotBytes,
    Start start,
    long catchUpBytesPerSecond) {
  /// How a node without data starts.
  ///
  /// @param joins whether it joins a running cluster instead of founding one
  /// @param listenNanos how long the only founder of a cluster first waits for hellos, which would
  ///   show that its cluster exists already
  /// @param isAutomatic whether the cluster replaces a member without a command of an operator
  public record Start(boolean joins, long listenNanos, boolean isAutomatic) {
    public static final Start FOUNDER = new Start(false, 0);

    public Start(boolean joins, long listenNanos) {
      this(joins, listenNanos, false);
    }
  }
}
