package io.quorate.replica.ports;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The binary form of a batch's commands: each is preceded by its length.
public final class Commands {
  private Commands() {}

  public static Bytes join(List<Bytes> commands) {
    int size = 0;
    for (var command : commands) {
      size += 5 + command.length();
    }
    var out = new WireWriter(size);
    for (var command : commands) {
      out.bytes(command);
    }
    return Bytes.of(out.array(), 0, out.length());
  }

  /// Splits an encoded batch into its commands.
  ///
  /// @throws MalformedException if the bytes are not a batch of commands
  public static List<Bytes> split(Bytes batch) throws MalformedException {
    var commands = new ArrayList<Bytes>();
    var in = new WireReader(batch);
    while (in.remaining() > 0) {
      commands.add(in.bytes());
    }
    return commands;
  }

  /// The commands of a batch. A malformed batch has none, on every replica.
  public static List<Bytes> of(Payload.@Nullable Batch batch) {
    try {
      return batch == null ? List.of() : split(batch.commands());
    } catch (MalformedException e) {
      return List.of();
    }
  }
}
