package io.quorate.consensus.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Protocol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Messages and records survive encoding. Other bytes are rejected with an error message.
public abstract class CodecSuite {
  private final Protocol protocol;
  private final List<Message> messages;
  private final List<JournalRecord> records;

  /// Creates a suite from samples of all kinds of messages and records.
  protected CodecSuite(Protocol protocol, List<Message> messages, List<JournalRecord> records) {
    this.protocol = protocol;
    this.messages = messages;
    this.records = records;
  }

  @Test
  protected void whatIsWrittenIsRead() throws Exception {
    for (var message : messages) {
      var codec = protocol.messages();
      assertThat(codec.decode(codec.encode(message))).isEqualTo(message);
    }
    for (var record : records) {
      var codec = protocol.records();
      assertThat(codec.decode(codec.encode(record))).isEqualTo(record);
    }
  }

  @Test
  @Tag("slow")
  protected void anyOtherBytesAreRefused() {
    var random = new Random(3);
    var all = new ArrayList<Bytes>();
    messages.forEach(message -> all.add(protocol.messages().encode(message)));
    records.forEach(record -> all.add(protocol.records().encode(record)));
    for (int i = 0; i < 200_000; i++) {
      var whole = all.get(random.nextInt(all.size()));
      var bytes =
          Arrays.copyOfRange(whole.array(), whole.offset(), whole.offset() + whole.length());
      if (random.nextBoolean()) {
        bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 3));
      }
      for (int j = random.nextInt(4); j > 0 && bytes.length > 0; j--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      tolerates(protocol.messages(), Bytes.of(bytes));
      tolerates(protocol.records(), Bytes.of(bytes));
    }
  }

  /// Whatever can be decoded is unchanged after another round trip.
  private static <T> void tolerates(Codec<T> codec, Bytes bytes) {
    try {
      var read = codec.decode(bytes);
      assertThat(codec.decode(codec.encode(read))).isEqualTo(read);
    } catch (MalformedException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
