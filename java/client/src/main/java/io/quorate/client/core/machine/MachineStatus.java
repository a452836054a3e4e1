package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// What the keys of a group tell an operator about its machine.
public record MachineStatus(String type, Snapshot snapshot, List<RunningCopy> copies) {
  public static final String HEAD_KEY = MachineKeys.HEAD.toStringUtf8();
  public static final String COPIES_PREFIX = MachineKeys.COPY_PREFIX.toStringUtf8();

  /// The latest snapshot. A new machine has an empty one.
  ///
  /// @param position the number of commands that it includes
  public record Snapshot(int version, long position, long bytes) {}

  /// @param version the highest one that its code supports; 0 if its key is unreadable
  public record RunningCopy(String id, int version) {}

  /// @param head the value of [#HEAD_KEY]
  /// @param copies the values below [#COPIES_PREFIX], by key
  /// @return empty if the head has an unknown format
  public static Optional<MachineStatus> decode(String head, Map<String, String> copies) {
    var running = new ArrayList<RunningCopy>();
    copies.forEach((key, value) ->
        running.add(
            new RunningCopy(key.substring(COPIES_PREFIX.length()), Versions.of(stored(value)))));
    return Head.decode(stored(head))
        .map(Head.Stored::head)
        .map(found -> new MachineStatus(found.type(), snapshotOf(found), running));
  }

  private static KeyValue stored(String value) {
    return KeyValue.newBuilder().setValue(ByteString.copyFromUtf8(value)).build();
  }

  private static Snapshot snapshotOf(Head head) {
    return new Snapshot(head.place().version(), head.place().position(), head.content().bytes());
  }

  /// The version that the running copies have agreed on, or will within a second.
  ///
  /// @return empty if no copy runs. Then only the log knows whether the version has risen since the
  ///   snapshot
  public OptionalInt version() {
    return copies.stream().mapToInt(copy -> Math.max(copy.version, snapshot.version)).min();
  }
}
