package io.quorate.bench.micro;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.raft.RaftMessage;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;

/// Measures the message that sends a batch to a follower.
public class AppendBenchmark extends Micro {
  private final Codec<Message> codec = Raft.PROTOCOL.messages();
  private final Message append =
      new RaftMessage.Append(7, 40, new Point(999_999, 7), List.of(Puts.entry()), 999_999);
  private final Bytes encoded = codec.encode(append);
  private final WireWriter out = new WireWriter(1 << 16);

  /// Writes the message into a buffer that is reused, like the buffer of a link.
  @Benchmark
  public int encode() {
    out.clear();
    codec.write(append, out);
    return out.length();
  }

  @Benchmark
  public Message decode() throws MalformedException {
    return codec.decode(encoded);
  }
}
