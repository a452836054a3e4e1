package io.quorate.simulation.lab;

import io.quorate.services.rpc.Consistency;

/// An action with which the user of the lab intervenes in a simulation run. Nodes are numbered from
/// 0.
public sealed interface Action {
  /// An action, and the time at which it happens.
  ///
  /// @param at microseconds since the beginning; the action follows all events up to then
  record Timed(long at, Action action) {}

  record Put(int node, String key, String value) implements Action {}

  record Get(int node, String key, Consistency.Level level) implements Action {}

  record Crash(int node) implements Action {}

  record Restart(int node) implements Action {}

  /// Slows a node down to a tenth of its CPU time.
  record Slow(int node) implements Action {}

  /// Gives a node its whole CPU time again.
  record SpeedUp(int node) implements Action {}

  record Cut(int one, int other) implements Action {}

  record Mend(int one, int other) implements Action {}

  /// Mends all links, restarts all nodes, and ends their slowness.
  record Heal() implements Action {}

  /// Drops one network packet. It applies only to the run with the named protocol.
  record Drop(String protocol, long packet) implements Action {}

  /// Switches the group `default` to a protocol.
  record Switch(int node, String protocol) implements Action {}
}
