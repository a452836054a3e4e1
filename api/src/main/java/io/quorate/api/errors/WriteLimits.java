package io.quorate.api.errors;

/// Limits that must be the same on every replica. So they are constants, not settings of a node.
public final class WriteLimits {
  /// The maximum number of keys that one command may change. Each node needs memory for all these
  /// changes, also when it replays the command. From feature level 7 on, the delete of a range
  /// counts only if a later operation of its transaction uses that range.
  public static final int MAX_CHANGES = 100_000;

  /// The maximum number of bytes that one command may copy from data that are already stored. The
  /// keys that it deletes and the existing values that it keeps count toward this limit. What the
  /// command itself contains is bounded by the maximum request size.
  public static final long MAX_TAKEN_OVER_BYTES = 16 << 20;

  /// The maximum number of alarms that clients may raise. Clients can use any node id and type, and
  /// each alarm takes memory on every node. Alarms raised by nodes themselves do not count.
  public static final int MAX_ALARMS = 1_000;

  /// The maximum number of groups besides `default`. Each group takes memory on every node.
  public static final int MAX_GROUPS = 1_000;

  /// The maximum number of keys that a transaction may have read in one group, together with the
  /// keys of the ranges that it deletes there. Its commit scans all these keys.
  public static final int MAX_READ_KEYS = 10_000;

  /// The maximum total length of the keys that a transaction deletes with ranges in one group. A
  /// prepared transaction stores these keys.
  public static final int MAX_DELETED_KEY_BYTES = 4 << 20;

  /// The memory limit for the transactions across groups that are prepared in one group.
  public static final long MAX_PREPARED_BYTES = 64 << 20;

  /// The maximum number of sessions that one lease may have.
  public static final int MAX_SESSIONS = 16;

  /// A group with fewer sessions than this admits a new session even if the group is full, so that
  /// its clients can still delete keys.
  public static final int RESERVED_SESSIONS = 10_000;

  /// The maximum distance between the sequence number of a command and the highest number that the
  /// client has acknowledged in the same session.
  public static final int MAX_UNACKNOWLEDGED = 128;

  /// The memory limit for the stored answers of all sessions. Above this limit, only commands that
  /// need no stored answer are applied.
  public static final long MAX_ANSWER_BYTES = 64 << 20;

  /// The maximum size of the response to a command in a session; longer responses are truncated.
  /// Every replica computes the response, so the limit must not depend on the memory of a node.
  public static final long MAX_SESSION_RESPONSE_BYTES = 16 << 20;

  /// The maximum number of voters that a group with placement can ask for.
  public static final int MAX_REPLICAS = 9;

  /// The maximum number of nodes to which a cluster can grow.
  public static final int MAX_NODES = 64;

  /// The maximum number of calls that may be open on one stream of `quorate.v1.Calls/Multiplex`.
  public static final int MAX_MULTIPLEXED_CALLS = 1_024;

  private WriteLimits() {}
}
