package io.quorate.archive.write;

import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Port to the cluster that is backed up. Each call ends with exactly one callback, which runs on
/// the loop and never before the call has returned.
public interface Source {
  /// The number of nodes that can be asked.
  int nodes();

  /// Reads the next entries of a group's log.
  ///
  /// @param node the index of the node to ask, modulo the number of nodes; empty for any node
  /// @param failed receives the reason if the call fails
  void read(
      OptionalInt node,
      ReadLogRequest request,
      Consumer<ReadLogResponse> then,
      Consumer<String> failed);

  /// Passes a snapshot of each group to a writer, all of one moment, and finishes the writer.
  void save(BaseWriter writer, Runnable then, Consumer<String> failed);
}
