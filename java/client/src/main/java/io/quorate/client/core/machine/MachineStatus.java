package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// What the keys of a group tell an operator about its machine.
public record MachineStatus(
    String type, Position log, Snapshot snapshot, List<RunningCopy> copies) {
  public static final String HEAD_KEY = MachineKeys.HEAD.toStringUtf8();
  public static final String LOG_KEY = MachineKeys.LOG.toStringUtf8();
  public static final String POSITION_KEY = MachineKeys.POSITION.toStringUtf8();
  public static final String COPIES_PREFIX = MachineKeys.COPY_PREFIX.toStringUtf8();

  /// The number of commands in the log.
  ///
  /// @param isExact false if the log has later commands that no copy has reported
  public record Position(long commands, boolean isExact) {}

  /// The latest snapshot. A new machine has an empty one.
  ///
  /// @param position the number of commands that it includes
  public record Snapshot(int version, long position, long bytes) {}

  /// A running copy of the machine, as its key describes it.
  ///
  /// @param version the highest version of the machine that its code supports; 0 if its key is
  ///   unreadable
  /// @param host its host and process; empty if its key is unreadable or lacks them
  /// @param position the copy's position, which is that of the log while the copy keeps up; empty
  ///   if `host` is empty
  public record RunningCopy(String id, int version, String host, OptionalLong position) {}

  /// Builds the status of a machine from the keys of its group.
  ///
  /// @param head the value of [#HEAD_KEY]
  /// @param bundles the version of [#LOG_KEY]
  /// @param report the value of [#POSITION_KEY]; empty if it is missing
  /// @param copies the values below [#COPIES_PREFIX], by key
  /// @return empty if the head has an unknown format
  public static Optional<MachineStatus> decode(
      String head, long bundles, String report, Map<String, String> copies) {
    return Head.decode(KeyValue.newBuilder().setValue(ByteString.copyFromUtf8(head)).build())
        .map(Head.Stored::head)
        .map(found -> {
          var log = positionOf(found.place(), bundles, Fields.of(ByteString.copyFromUtf8(report)));
          var running = new ArrayList<RunningCopy>();
          copies.forEach((key, value) -> running.add(copyOf(key, value, log)));
          var snapshot =
              new Snapshot(
                  found.place().version(), found.place().position(), found.content().bytes());
          return new MachineStatus(found.type(), log, snapshot, running);
        });
  }

  private static Position positionOf(Place ofSnapshot, long bundles, Fields report) {
    try {
      if (report.number("bundles") > ofSnapshot.bundles()) {
        return new Position(report.number("position"), report.number("bundles") >= bundles);
      }
    } catch (NumberFormatException e) {
      // There is no readable report of the log's position, so the snapshot's position is used.
    }
    return new Position(ofSnapshot.position(), ofSnapshot.bundles() >= bundles);
  }

  private static RunningCopy copyOf(String key, String value, Position log) {
    var entry = CopyEntry.decode(ByteString.copyFromUtf8(value));
    var position =
        entry.host().isEmpty()
            ? OptionalLong.empty()
            : OptionalLong.of(entry.behindAt().orElse(log.commands));
    return new RunningCopy(
        key.substring(COPIES_PREFIX.length()), entry.version(), entry.host(), position);
  }

  /// Returns the number of commands that a copy has not applied yet, or nothing if its position is
  /// not known.
  public OptionalLong lagOf(RunningCopy copy) {
    return copy.position.stream().map(position -> Math.max(0, log.commands - position)).findFirst();
  }

  /// The machine version that the running copies have agreed on, or will agree on within a second.
  ///
  /// @return empty if no copy runs. Then only the log knows whether the version has risen since the
  ///   snapshot
  public OptionalInt version() {
    return copies.stream().mapToInt(copy -> Math.max(copy.version, snapshot.version)).min();
  }
}
