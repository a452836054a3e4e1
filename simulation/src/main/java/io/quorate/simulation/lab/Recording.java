package io.quorate.simulation.lab;

import java.util.List;

/// What happened in a run, or in a part of a long one. Nodes are numbered from 0. Times are in
/// microseconds, and each list is ordered by time. The page has the same types in `types.js`.
///
/// @param protocol the protocol with which the run began
/// @param from the time at which `steps`, `states`, `packets`, `timers` and `quorums` begin; the
///   other lists are whole
/// @param to the time at which those five lists end
/// @param end the time at which the run ends
/// @param violation the invariant that the run violated, with its description; otherwise empty
/// @param marks the steps that are faults, notes or lessons, of the whole run
/// @param entries the log entries to which states refer
public record Recording(
    String protocol,
    List<String> nodes,
    List<Group> groups,
    long from,
    long to,
    long end,
    String violation,
    List<Step> steps,
    List<Step> marks,
    List<State> states,
    List<LogEntry> entries,
    List<Packet> packets,
    List<Life> lives,
    List<Slowdown> slowdowns,
    List<Focus> focuses,
    List<Link> links,
    List<Timer> timers,
    List<Quorum> quorums,
    List<Data> data,
    List<Board> boards,
    List<Call> calls) {

  public record Group(int number, String name) {}

  public enum Kind {
    /// The kind of an ordinary step of a consensus protocol.
    PROTOCOL,
    /// A heartbeat, its answer, or a step that only repeats an earlier one.
    HEARTBEAT,
    /// A step that concerns only the cluster's own entries or reads.
    UPKEEP,
    /// A client sends a request or gets its answer.
    CLIENT,
    FAULT,
    /// A note of the scene for the viewer.
    NOTE,
    /// The last note of a scene, which answers the question with which the scene began.
    LESSON
  }

  /// An event with its explanation. No two steps of a recording have the same time.
  ///
  /// @param node the node that acts; -1 for none
  public record Step(long at, Kind kind, int node, String text) {}

  /// The state of a replica from a moment on.
  ///
  /// @param term the term, ballot or epoch with its name, such as `ballot 2.3`
  /// @param vote what the replica has on disk for elections: the node that has its vote in Raft,
  ///   the promised ballot in Paxos, or the accepted epoch in Zab; empty for nothing
  /// @param leader the node that the replica takes for the leader; -1 for none
  /// @param log the last entries that the replica holds, as positions in `entries`
  public record State(
      long at,
      int node,
      int group,
      String protocol,
      String role,
      String term,
      String vote,
      int leader,
      long decided,
      long last,
      List<Integer> log) {}

  /// An entry in the log of a replica, as the page shows it.
  ///
  /// @param term the term or ballot under which the replica took the entry, or its zxid; empty if
  ///   the replica has learnt the value without one
  /// @param commands the commands of clients in the entry, if it has several; otherwise empty
  /// @param isInternal whether the cluster wrote the entry for itself
  /// @param isRefused whether it is a guarded write whose client learnt that it changed nothing
  public record LogEntry(
      long index,
      String term,
      String text,
      List<String> commands,
      boolean isInternal,
      boolean isRefused) {}

  /// A frame between two nodes.
  ///
  /// @param id an id that is equal in all runs that are identical up to this frame
  /// @param ends when the frame arrives, or is lost
  /// @param due when the frame would arrive without a fault
  /// @param messages the names of its messages, with the most telling one first
  /// @param fields the fields of each of these messages, each as `name: value`
  /// @param heartbeats how many of these messages are heartbeats or their answers
  public record Packet(
      long id,
      long at,
      long ends,
      long due,
      boolean isLost,
      int from,
      int to,
      List<String> messages,
      List<List<String>> fields,
      int heartbeats) {}

  /// The event that a node starts or stops.
  public record Life(long at, int node, boolean isUp) {}

  /// The event that a node is slowed down, or gets its whole CPU time again. A restart does not
  /// change whether a node is slow.
  public record Slowdown(long at, int node, boolean isSlow) {}

  /// The event that the scene's notes turn to this group, so that the page shows the nodes' roles
  /// in it from then on.
  public record Focus(long at, int group) {}

  /// The event that a network link is cut or mended, in one direction.
  public record Link(long at, int from, int to, boolean isCut) {}

  /// The event that the election timer of a replica is set.
  ///
  /// @param due when it expires; -1 if the replica has none now
  public record Timer(long at, int node, int group, long due) {}

  /// The answers that a replica has collected for an election or an entry.
  ///
  /// @param subject what is counted, such as `Votes for term 3`; empty if the count has ended
  /// @param members the nodes that have agreed
  /// @param needed how many must agree
  public record Quorum(
      long at, int node, int group, String subject, List<Integer> members, int needed) {}

  /// What the store of a replica holds from a moment on.
  ///
  /// @param pairs the keys that were written last, each as `key=value`
  /// @param omitted the number of older keys
  public record Data(long at, int node, int group, List<String> pairs, int omitted) {}

  /// The state of a lock or a transaction from a moment on.
  ///
  /// @param kind `lock`, or `phases` for fields that follow each other
  public record Board(long at, String kind, String title, List<Field> fields) {}

  /// One labelled value on a [Board].
  ///
  /// @param since the beginning of a period that runs out, such as the time of a lease
  /// @param until the end of that period; 0 if the field has no such period
  public record Field(String label, String text, Tone tone, long since, long until) {
    Field(String label, String text, Tone tone) {
      this(label, text, tone, 0, 0);
    }
  }

  public enum Tone {
    IDLE,
    PENDING,
    GOOD,
    BAD
  }

  /// A request of a client.
  ///
  /// @param ends when the client got its answer; -1 if it got none
  /// @param isOk false for an error, and for a write whose condition has failed
  public record Call(
      long at, long ends, String client, int node, String request, String answer, boolean isOk) {}
}
