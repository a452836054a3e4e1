package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
  /// `-Dfuzz.seconds=60` continues with further seeds for that time.
  @Test
  void framesSurviveAnySplitUntilALengthIsTooLarge() {
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000;
    for (int seed = 0; seed < 500 || System.nanoTime() < end; seed++) {
      var random = new Random(seed);
      var sent = new ArrayList<Bytes>();
      var stream = ByteBuffer.allocate(10_000);
      for (int left = random.nextInt(9); left > 0; left--) {
        var frame = new byte[random.nextInt(1 << random.nextInt(11))];
        random.nextBytes(frame);
        stream.putInt(frame.length).put(frame);
        sent.add(Bytes.of(frame));
      }
      boolean isTooLong = random.nextBoolean();
      stream.putInt(isTooLong ? random.nextInt() | (1 << 15) : 1 + random.nextInt(1 << 14)).flip();

      var channel = new EmbeddedChannel(new FrameDecoder());
      assertThat(isRefused(channel, stream, random)).as("seed %s", seed).isEqualTo(isTooLong);
      assertThat(List.copyOf(channel.inboundMessages())).as("seed %s", seed).isEqualTo(sent);
      channel.finishAndReleaseAll();
    }
  }

  private static boolean isRefused(EmbeddedChannel channel, ByteBuffer stream, Random random) {
    try {
      while (stream.hasRemaining()) {
        var piece =
            new byte[Math.min(stream.remaining(), 1 + random.nextInt(1 << random.nextInt(11)))];
        stream.get(piece);
        channel.writeInbound(Unpooled.wrappedBuffer(piece));
      }
      return false;
    } catch (TooLongFrameException e) {
      return true;
    }
  }
}
