package io.quorate.store.etcd.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import java.util.List;
import java.util.Random;

/// Draws messages of any type, with values at the edges of their ranges.
public final class DrawnMessages {
  private static final int MAX_DEPTH = 5;
  private static final List<String> NOT_IN_JSON =
      List.of(
          "etcdserverpb.ResponseHeader.disks",
          "etcdserverpb.ResponseHeader.former_cluster_id",
          "etcdserverpb.ResponseHeader.local_reads_millis",
          "etcdserverpb.ResponseHeader.replica_urls");
  private static final long[] EDGES = {
    0, 1, -1, 127, 128, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
  };
  private static final List<String> TEXTS =
      List.of("a", "\"", "\\", "{", "}", "\n", "\0", "<", "ë", "\u2028", "\ud83d\ude00");

  private final Random random;

  public DrawnMessages(Random random) {
    this.random = random;
  }

  public DynamicMessage next(Descriptor type) {
    return message(type, 0);
  }

  private DynamicMessage message(Descriptor type, int depth) {
    var message = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      if (depth == MAX_DEPTH || NOT_IN_JSON.contains(field.getFullName()) || random.nextBoolean()) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(4); i > 0; i--) {
          message.addRepeatedField(field, value(field, depth));
        }
      } else {
        message.setField(field, value(field, depth));
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType(), depth + 1);
      case LONG -> Long.valueOf(number());
      case INT -> Integer.valueOf((int) number());
      case DOUBLE -> Double.valueOf(random.nextDouble());
      case FLOAT -> Float.valueOf(random.nextFloat());
      case BOOLEAN -> Boolean.valueOf(random.nextBoolean());
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 6));
      case STRING -> text();
      case BYTE_STRING -> {
        var bytes = new byte[random.nextInt(8)];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
    };
  }

  private long number() {
    return random.nextBoolean() ? EDGES[random.nextInt(EDGES.length)] : random.nextLong();
  }

  private String text() {
    var text = new StringBuilder();
    for (int i = random.nextInt(4); i > 0; i--) {
      text.append(TEXTS.get(random.nextInt(TEXTS.size())));
    }
    return text.toString();
  }
}
