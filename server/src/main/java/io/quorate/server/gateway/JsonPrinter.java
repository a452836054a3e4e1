package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.api.ResponseHeader;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prints an encoded response as JSON (etcd-J3), in parts.
///
/// protobuf's `JsonFormat` needs the whole message as objects and cannot pause. For a large range,
/// that takes several times the response's memory. This printer needs the memory of one part.
///
/// It relies on two properties of the node's responses: a single field occurs once, and the
/// elements of a repeated field follow each other.
final class JsonPrinter {
  /// Quorate's own fields of the response header. They are left out, because clients of etcd that
  /// map JSON to classes may refuse a field that they do not know.
  private static final List<FieldDescriptor> OMITTED =
      Stream.of("disks", "replica_urls", "former_cluster_id", "local_reads_millis")
          .map(ResponseHeader.getDescriptor()::findFieldByName)
          .toList();

  /// A protobuf message that is being printed, which is the response or a message nested in it.
  private static final class Level {
    final Descriptor type;
    final ProtoReader reader;
    @Nullable FieldDescriptor previous;

    Level(Descriptor type, Bytes message) {
      this.type = type;
      this.reader = new ProtoReader(message);
    }

    boolean isInList() {
      return previous != null && previous.isRepeated();
    }
  }

  private final ArrayDeque<Level> levels = new ArrayDeque<>();
  private boolean hasBegun;

  JsonPrinter(Descriptor type, Bytes message) {
    levels.push(new Level(type, message));
  }

  /// Prints whole fields until the buffer has at least this many bytes.
  ///
  /// @return whether the message is complete
  boolean print(ByteBuf out, int bytes) throws MalformedException, IOException {
    if (!hasBegun) {
      hasBegun = true;
      out.writeByte('{');
    }
    while (!levels.isEmpty() && out.readableBytes() < bytes) {
      var level = levels.element();
      if (level.reader.next()) {
        printField(level, out);
      } else {
        ascii(level.isInList() ? "]}" : "}", out);
        levels.pop();
      }
    }
    return levels.isEmpty();
  }

  private void printField(Level level, ByteBuf out) throws IOException {
    var reader = level.reader;
    boolean isNumber = reader.numberField() != 0;
    var field = level.type.findFieldByNumber(isNumber ? reader.numberField() : reader.bytesField());
    boolean isZero = isNumber ? reader.number() == 0 : reader.bytes().length() == 0;
    if (field == null
        || OMITTED.contains(field)
        || (isZero && !field.hasPresence() && !field.isRepeated())) {
      return;
    }
    if (isNumber) {
      beginValue(level, field, out);
      number(field, reader.number(), out);
    } else if (field.isPackable()) {
      var packed = CodedInputStream.newInstance(reader.bytes().asByteBuffer());
      while (!packed.isAtEnd()) {
        beginValue(level, field, out);
        number(field, packed.readRawVarint64(), out);
      }
    } else {
      beginValue(level, field, out);
      delimited(field, reader.bytes(), out);
    }
  }

  private static void beginValue(Level level, FieldDescriptor field, ByteBuf out) {
    if (field.isRepeated() && field.equals(level.previous)) {
      out.writeByte(',');
      return;
    }
    if (level.previous != null) {
      ascii(level.isInList() ? "]," : ",", out);
    }
    out.writeByte('"');
    ascii(field.getName(), out);
    ascii(field.isRepeated() ? "\":[" : "\":", out);
    level.previous = field;
  }

  private static void number(FieldDescriptor field, long value, ByteBuf out) {
    ascii(
        switch (field.getType()) {
          case BOOL -> Boolean.toString(value != 0);
          case UINT32 -> Integer.toUnsignedString((int) value);
          case INT64 -> "\"" + value + "\"";
          case UINT64 -> "\"" + Long.toUnsignedString(value) + "\"";
          case ENUM -> {
            var known = field.getEnumType().findValueByNumber((int) value);
            yield known == null ? Integer.toString((int) value) : "\"" + known.getName() + "\"";
          }
          default -> throw new IllegalStateException("cannot print " + field.getFullName());
        },
        out);
  }

  private void delimited(FieldDescriptor field, Bytes value, ByteBuf out) {
    switch (field.getType()) {
      case BYTES ->
          out.writeByte('"')
              .writeBytes(Base64.getEncoder().encode(value.asByteBuffer()))
              .writeByte('"');
      case STRING -> string(new String(value.array(), value.offset(), value.length(), UTF_8), out);
      case MESSAGE -> {
        out.writeByte('{');
        levels.push(new Level(field.getMessageType(), value));
      }
      default -> throw new IllegalStateException("cannot print " + field.getFullName());
    }
  }

  static void string(String text, ByteBuf out) {
    out.writeByte('"');
    for (byte each : text.getBytes(UTF_8)) {
      if (each == '"' || each == '\\') {
        out.writeByte('\\').writeByte(each);
      } else if (each >= 0 && each < ' ') {
        ascii("\\u00" + HexFormat.of().toHexDigits(each), out);
      } else {
        out.writeByte(each);
      }
    }
    out.writeByte('"');
  }

  static void ascii(String text, ByteBuf out) {
    ByteBufUtil.writeAscii(out, text);
  }
}
