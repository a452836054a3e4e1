package io.quorate.bench.micro;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.Commands;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import java.util.List;
import java.util.Locale;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// Puts of 256 bytes, in batches of 64.
final class Puts {
  static final int BATCH = 64;
  private static final int VALUE_BYTES = 256;

  private Puts() {}

  /// A put as a client sends it.
  static Bytes request(int key) {
    return Bytes.of(
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(String.format(Locale.ROOT, "key/%08d", key)))
            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
            .build()
            .toByteArray());
  }

  /// The commands of a batch.
  ///
  /// @param key the number of the key of each put
  static List<Bytes> commands(IntUnaryOperator key) {
    return IntStream.range(0, BATCH)
        .map(key)
        .mapToObj(each -> Command.of(KeyCommands.PUT, request(each)).encode())
        .toList();
  }

  /// A log entry with a batch of puts.
  static Entry entry() {
    var id = new BatchId(new ReplicaId(0x1234_5678_9abc_def0L, 1), 3, 1_000_000);
    return new Entry(1_000_000, 7, new Payload.Batch(id, Commands.join(commands(key -> key))));
  }
}
