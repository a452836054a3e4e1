package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.HashSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns a JSON object into an encoded request (etcd-J2).
///
/// protobuf's `JsonFormat` builds a tree first, which can take 50 times the memory of the text. It
/// also accepts what etcd refuses, such as a number for a key or a field that occurs twice.
///
/// Errors name the place but not the value, which may be a password.
final class JsonParser {
  /// Matches a JSON number. The limits on its digits keep the arithmetic cheap.
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d{0,39})(\\.\\d{1,40})?([eE][+-]?\\d{1,3})?");

  /// The deepest nesting of objects and lists.
  private static final int MAX_DEPTH = 255;

  private final JsonReader in;

  private JsonParser(Bytes json) {
    var bytes = new ByteArrayInputStream(json.array(), json.offset(), json.length());
    in = new JsonReader(new InputStreamReader(bytes, UTF_8.newDecoder()));
    in.setStrictness(Strictness.STRICT);
    in.setNestingLimit(MAX_DEPTH);
  }

  /// Parses a JSON object as a message of the given type, and returns its protobuf encoding.
  ///
  /// @throws MalformedException if the JSON is not valid, with a message for the client
  static Bytes parse(Descriptor type, Bytes json) throws MalformedException {
    var parser = new JsonParser(json);
    try {
      return parser.message(type);
    } catch (CharacterCodingException e) {
      throw new MalformedException("the request is not UTF-8");
    } catch (IOException e) {
      throw new MalformedException("malformed or too deeply nested JSON at " + parser.in.getPath());
    }
  }

  private Bytes message(Descriptor type) throws IOException, MalformedException {
    expect(JsonToken.BEGIN_OBJECT, "an object");
    var out = new WireWriter(16);
    var seen = new HashSet<FieldDescriptor>();
    var chosen = new HashSet<OneofDescriptor>();
    in.beginObject();
    while (in.hasNext()) {
      var field = find(type, in.nextName());
      if (field != null && !seen.add(field)) {
        throw new MalformedException(in.getPath() + " occurs twice");
      }
      if (field == null || in.peek() == JsonToken.NULL) {
        in.skipValue();
        continue;
      }
      var choice = field.getRealContainingOneof();
      if (choice != null && !chosen.add(choice)) {
        var names = choice.getFields().stream().map(FieldDescriptor::getName).toList();
        throw new MalformedException(in.getPath() + ": only one of " + names + " may be set");
      }
      if (field.isRepeated()) {
        list(field, out);
      } else {
        value(field, out);
      }
    }
    in.endObject();
    return Bytes.of(out.array(), 0, out.length());
  }

  private static @Nullable FieldDescriptor find(Descriptor type, String name) {
    for (var field : type.getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private void list(FieldDescriptor field, WireWriter out) throws IOException, MalformedException {
    expect(JsonToken.BEGIN_ARRAY, "a list");
    in.beginArray();
    while (in.hasNext()) {
      value(field, out);
    }
    in.endArray();
  }

  private void value(FieldDescriptor field, WireWriter out) throws IOException, MalformedException {
    switch (field.getType()) {
      case MESSAGE -> write(field, message(field.getMessageType()), out);
      case STRING -> write(field, string(), out);
      case BYTES -> write(field, base64(), out);
      case BOOL -> {
        expect(JsonToken.BOOLEAN, "true or false");
        write(field, in.nextBoolean() ? 1 : 0, out);
      }
      case UINT32 -> write(field, integer(Integer.SIZE, false), out);
      case INT64 -> write(field, integer(Long.SIZE, true), out);
      case UINT64 -> write(field, integer(Long.SIZE, false), out);
      case ENUM -> enumValue(field, out);
      default -> throw new IllegalStateException("cannot parse " + field.getFullName());
    }
  }

  /// Parses the value of an enum field. As in etcd, an unknown name is ignored like an unknown
  /// field. The type of a permission is the exception, because a misspelled WRITE would grant READ.
  private void enumValue(FieldDescriptor field, WireWriter out)
      throws IOException, MalformedException {
    if (in.peek() != JsonToken.STRING) {
      write(field, integer(Integer.SIZE, true), out);
      return;
    }
    var known = field.getEnumType().findValueByName(in.nextString());
    if (known != null) {
      write(field, known.getNumber(), out);
    } else if (field.getEnumType().getFullName().equals("authpb.Permission.Type")) {
      throw new MalformedException(in.getPreviousPath() + " must be READ, WRITE or READWRITE");
    }
  }

  private Bytes string() throws IOException, MalformedException {
    expect(JsonToken.STRING, "a string");
    var text = in.nextString();
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new MalformedException(in.getPreviousPath() + " has half of a surrogate pair");
    }
    return Bytes.of(text.getBytes(UTF_8));
  }

  private Bytes base64() throws IOException, MalformedException {
    expect(JsonToken.STRING, "a string in base64");
    // Line breaks are removed, because the command `base64` breaks its output into lines.
    var text = in.nextString().replace("\n", "").replace("\r", "");
    boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      return Bytes.of((isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
    } catch (IllegalArgumentException e) {
      throw new MalformedException(in.getPreviousPath() + " must be a string in base64");
    }
  }

  private long integer(int bits, boolean isSigned) throws IOException, MalformedException {
    if (in.peek() != JsonToken.STRING) {
      expect(JsonToken.NUMBER, "an integer");
    }
    var value = wholeNumber(in.nextString());
    if (value == null
        || (isSigned
            ? value.bitLength() >= bits
            : value.signum() < 0 || value.bitLength() > bits)) {
      throw new MalformedException(
          "%s must be %s integer of %s bits"
              .formatted(in.getPreviousPath(), isSigned ? "a signed" : "an unsigned", bits));
    }
    return value.longValue();
  }

  private static @Nullable BigInteger wholeNumber(String text) {
    try {
      return NUMBER.matcher(text).matches() ? new BigDecimal(text).toBigIntegerExact() : null;
    } catch (ArithmeticException e) {
      return null;
    }
  }

  private void expect(JsonToken token, String what) throws IOException, MalformedException {
    if (in.peek() != token) {
      throw new MalformedException(in.getPath() + " must be " + what);
    }
  }

  private static void write(FieldDescriptor field, long value, WireWriter out) {
    if (value != 0 || field.hasPresence() || field.isRepeated()) {
      out.varint(field.getNumber() << 3 | WireFormat.WIRETYPE_VARINT);
      out.varint(value);
    }
  }

  private static void write(FieldDescriptor field, Bytes value, WireWriter out) {
    if (value.length() > 0 || field.hasPresence() || field.isRepeated()) {
      out.varint(field.getNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.varint(value.length());
      out.raw(value);
    }
  }
}
