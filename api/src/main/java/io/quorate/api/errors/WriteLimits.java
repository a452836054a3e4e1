package io.quorate.api.errors;

/// Limits that must be the same on every replica. So they are constants, not settings of a node.
public final class WriteLimits {
  /// Keys that one command may change. Each node needs memory for all these changes, also when it
  /// replays the command. From feature level 7 on, the delete of a range counts only if a later
  /// operation of its transaction uses that range.
  public static final int MAX_CHANGES = 100_000;

  /// Stored bytes that one command may copy: keys that it deletes and values that it keeps. What
  /// the command itself contains is bounded by the maximum request size.
  public static final long MAX_TAKEN_OVER_BYTES = 16 << 20;

  /// Alarms that clients may raise. They can use any node id and type, and each alarm takes memory
  /// on every node. Alarms raised by nodes themselves do not count.
  public static final int MAX_ALARMS = 1_000;

  /// Groups beside `default`. Each takes memory on every node.
  public static final int MAX_GROUPS = 1_000;

  /// Keys that a transaction across groups may have read in one group. They are read again when it
  /// is prepared.
  public static final int MAX_READ_KEYS = 10_000;

  /// Memory for transactions across groups that are prepared in one group.
  public static final long MAX_PREPARED_BYTES = 64 << 20;

  /// Sessions that one lease may have.
  public static final int MAX_SESSIONS = 16;

  /// Sessions that a full group still admits, so that its clients can delete keys.
  public static final int RESERVED_SESSIONS = 10_000;

  /// How far the number of a session's command may be above the acknowledged one.
  public static final int MAX_UNACKNOWLEDGED = 128;

  /// Memory for the stored answers of all sessions. Above it, only commands that need no stored
  /// answer are applied.
  public static final long MAX_ANSWER_BYTES = 64 << 20;

  /// Longer responses to commands of a session are cut. Every replica computes the response, so the
  /// limit must not depend on the memory of a node.
  public static final long MAX_SESSION_RESPONSE_BYTES = 16 << 20;

  /// Voters that a placed group can ask for.
  public static final int MAX_REPLICAS = 9;

  /// Nodes to which a cluster can grow.
  public static final int MAX_NODES = 64;

  /// The calls that may be open on one stream of `quorate.v1.Calls/Multiplex`.
  public static final int MAX_MULTIPLEXED_CALLS = 1_024;

  private WriteLimits() {}
}
