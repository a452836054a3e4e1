package io.quorate.simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Empty;
import com.google.protobuf.WireFormat;
import io.quorate.api.connection.Headers;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A request that is valid except for some extreme values. It is built from the descriptor of its
/// message. Its fields are encoded without their types, so an enum can hold any number.
final class ExtremeRequest {
  /// Makes one part of a request extreme.
  record Change(String description, Consumer<ExtremeRequest> action) {
    @Override
    public String toString() {
      return description;
    }
  }

  /// What exists when a request is sent.
  ///
  /// @param revision the revision that created [#KEY]
  record Context(String group, long lease, String session, long revision) {}

  /// The name of a queue, a user and a role.
  static final String NAME = "name";

  static final String KEY = "name/key";

  /// Comes before [#KEY] in its queue, so that requests have something to wait for.
  static final String EARLIER_KEY = "name/earlier";

  /// These messages cover both keys.
  private static final Set<String> RANGES =
      Set.of("RangeRequest", "QueueRange", "WatchCreateRequest");

  /// A group beside `default`.
  static final String GROUP = "other";

  private static final Context EXAMPLE = new Context(GROUP, 1, "1-1-1", 1);

  private final Descriptor type;
  private final Context context;
  private final Map<String, String> headers = new TreeMap<>();
  private final Map<String, Integer> validCounts = new TreeMap<>();

  // The changes, by the path of their field
  private final Map<String, Long> numbers = new TreeMap<>();
  private final Map<String, ByteString> bytes = new TreeMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, Integer> depths = new TreeMap<>();

  ExtremeRequest(Descriptor type, Context context) {
    this.type = type;
    this.context = context;
    headers.put(Headers.GROUP, context.group);
    headers.put(Headers.SESSION, validHeader(Headers.SESSION, context));
  }

  // Valid values

  private static String validHeader(String key, Context context) {
    return switch (key) {
      case Headers.GROUP -> context.group;
      case Headers.SESSION -> context.session + "/1/0";
      default -> "1";
    };
  }

  private long validNumber(FieldDescriptor field) {
    return switch (field.getName()) {
      case "ID" -> type.getName().equals("LeaseGrantRequest") ? 0 : context.lease;
      case "lease", "lease_id" -> context.lease;
      case "rev", "revision", "created" -> context.revision;
      case "sequence" -> numbers.getOrDefault("acknowledged/", 0L) + 1;
      case "action", "alarm" -> 1;
      case "TTL" -> 60;
      default -> 0;
    };
  }

  /// @param element the place in the enclosing list. Its elements get different keys and groups
  private static String validText(FieldDescriptor field, Context context, int element) {
    var message = field.getContainingType().getName();
    if (RANGES.contains(message)) {
      return field.getName().equals("key") ? "name/" : "name0";
    }
    return switch (field.getName()) {
      case "key" ->
          message.equals("SeenRange") ? "unused" + element : KEY + (element == 0 ? "" : element);
      case "name" -> message.matches("(Switch|Configure)GroupRequest") ? GROUP : NAME;
      case "user", "role" -> NAME;
      case "names" -> "zone" + element;
      case "value" -> field.getName();
      case "protocol" -> message.equals("SwitchGroupRequest") ? "raft" : "";
      case "peerURLs", "peer_urls" -> "http://new%s:2380".formatted(element);
      case "group" -> element % 2 == 0 ? GROUP : GroupEntry.DEFAULT;
      case "session" -> context.session;
      case "id" -> context.session.substring(context.session.indexOf('-') + 1) + "-1";
      default -> "";
    };
  }

  // Changes

  /// The changes of all metadata keys that a node reads.
  static List<Change> changesOfMetadata() {
    var changes = new ArrayList<Change>();
    Rpc.Metadata.parse(key -> {
      if (key.equals("token") || key.equals("authorization")) {
        return null; // authentication is off
      }
      var example = validHeader(key, EXAMPLE);
      for (var change : ExtremeValues.changesOf(example)) {
        changes.add(
            new Change(
                "%s: %.60s".formatted(key, change.apply(example)),
                to -> to.headers.put(key, change.apply(validHeader(key, to.context)))));
      }
      return null;
    });
    // A large number is valid only just above the acknowledged one.
    for (long number : ExtremeValues.NUMBERS) {
      changes.add(
          new Change(
              "the request after " + number,
              to ->
                  to.headers.put(
                      Headers.SESSION,
                      "%s/%s/%s".formatted(to.context.session, number + 1, number))));
    }
    changes.add(new Change("no session", to -> to.headers.remove(Headers.SESSION)));
    // The other values end at the parser, whatever the method.
    changes.removeIf(change -> {
      var request = new ExtremeRequest(Empty.getDescriptor(), EXAMPLE);
      change.action.accept(request);
      return request.metadata().isEmpty();
    });
    return changes;
  }

  /// The changes of all fields of a message, and of the messages within it.
  static List<Change> changesOf(Descriptor type) {
    var changes = new ArrayList<Change>();
    addChanges(List.of(type), "", changes);
    return changes;
  }

  private static void addChanges(List<Descriptor> enclosing, String parent, List<Change> changes) {
    for (var field : enclosing.getLast().getFields()) {
      var path = parent + field.getName() + "/";
      boolean isMessage = field.getJavaType() == JavaType.MESSAGE;
      if (field.isRepeated() || isMessage) {
        for (int count : ExtremeValues.COUNTS) {
          changes.add(
              new Change("%s %s times".formatted(path, count), to -> to.counts.put(path, count)));
        }
      }
      if (!isMessage) {
        addValues(field, path, changes);
      } else if (enclosing.contains(field.getMessageType())) {
        for (int depth : ExtremeValues.COUNTS) {
          changes.add(
              new Change("%s %s deep".formatted(path, depth), to -> to.depths.put(path, depth)));
        }
      } else {
        addChanges(
            Stream.concat(enclosing.stream(), Stream.of(field.getMessageType())).toList(),
            path,
            changes);
      }
    }
  }

  private static void addValues(FieldDescriptor field, String path, List<Change> changes) {
    var kind = field.getJavaType();
    if (kind == JavaType.STRING) {
      var example = validText(field, EXAMPLE, 0);
      for (var change : ExtremeValues.changesOf(example)) {
        changes.add(
            new Change(
                "%s = %.60s".formatted(path, change.apply(example)),
                to ->
                    to.bytes.put(
                        path, copyFromUtf8(change.apply(validText(field, to.context, 0))))));
      }
    }
    if (kind == JavaType.STRING || kind == JavaType.BYTE_STRING) {
      for (var value : ExtremeValues.BYTES) {
        changes.add(
            new Change(
                "%s of %s bytes".formatted(path, value.size()), to -> to.bytes.put(path, value)));
      }
    } else {
      boolean isChoice = kind == JavaType.ENUM || kind == JavaType.BOOLEAN;
      for (long number : isChoice ? ExtremeValues.CHOICES : ExtremeValues.NUMBERS) {
        changes.add(new Change(path + " = " + number, to -> to.numbers.put(path, number)));
      }
    }
  }

  // Encoding

  /// Empty if a node refuses the metadata.
  Optional<Rpc.Metadata> metadata() {
    try {
      return Optional.of(Rpc.Metadata.parse(headers::get));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  Bytes encode() {
    return Bytes.of(encode(type, "", 0).toByteArray());
  }

  private ByteString encode(Descriptor message, String parent, int element) {
    var out = ByteString.EMPTY;
    for (var field : message.getFields()) {
      var path = parent + field.getName() + "/";
      int count =
          counts.getOrDefault(
              path, validCounts.computeIfAbsent(path, _ -> validCount(field, parent)));
      // A node accepts no message that is much larger.
      for (int i = 0; i < count && (i == 0 || out.size() < 1 << 20); i++) {
        out = out.concat(encode(field, path, field.isRepeated() ? i : element));
      }
    }
    return out;
  }

  private ByteString encode(FieldDescriptor field, String path, int element) {
    return switch (field.getJavaType()) {
      case MESSAGE ->
          delimited(
              field,
              depths.containsKey(path)
                  ? nested(field, depths.get(path))
                  : encode(field.getMessageType(), path, element));
      case STRING, BYTE_STRING ->
          delimited(
              field, bytes.getOrDefault(path, copyFromUtf8(validText(field, context, element))));
      default ->
          tagged(field, WireFormat.WIRETYPE_VARINT, numbers.getOrDefault(path, validNumber(field)));
    };
  }

  /// Of the alternatives of a `oneof`, a request has the changed one, else a put, else the first.
  private int validCount(FieldDescriptor field, String parent) {
    var oneof = field.getRealContainingOneof();
    if (oneof == null) {
      return field.getName().equals("parts") ? 2 : 1;
    }
    var chosen =
        Stream.concat(
                oneof.getFields().stream().filter(each -> isChanged(parent + each.getName() + "/")),
                oneof.getFields().stream().filter(each -> each.getName().equals("request_put")))
            .findFirst()
            .orElse(oneof.getField(0));
    return chosen.equals(field) ? 1 : 0;
  }

  private boolean isChanged(String path) {
    return Stream.of(numbers, bytes, counts, depths)
        .flatMap(changes -> changes.keySet().stream())
        .anyMatch(changed -> changed.startsWith(path));
  }

  /// A message that contains itself through a field, again and again.
  private static ByteString nested(FieldDescriptor field, int depth) {
    var back =
        field.getMessageType().getFields().stream()
            .filter(each ->
                each.getJavaType() == JavaType.MESSAGE
                    && each.getMessageType().equals(field.getContainingType()))
            .findFirst()
            .orElseThrow();
    var out = ByteString.EMPTY;
    for (int i = 0; i < depth; i++) {
      out = delimited(back, delimited(field, out));
    }
    return out;
  }

  private static ByteString delimited(FieldDescriptor field, ByteString content) {
    return tagged(field, WireFormat.WIRETYPE_LENGTH_DELIMITED, content.size()).concat(content);
  }

  private static ByteString tagged(FieldDescriptor field, int wireType, long number) {
    var out = new WireWriter(16);
    out.varint(8L * field.getNumber() + wireType);
    out.varint(number);
    return ByteString.copyFrom(out.array(), 0, out.length());
  }
}
