package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.netty.buffer.Unpooled;
import io.quorate.api.ResponseHeader;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.store.etcd.request.DrawnMessages;
import io.quorate.store.etcd.request.DrawnRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the gateway's parser and printer with protobuf's `JsonFormat`, for all types of the
/// API.
///
/// `-Dfuzz.rounds=N` runs longer, and `-Dfuzz.seed=N` draws other inputs.
class JsonFuzzTest {
  private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 8_000);
  private static final List<String> TOKENS =
      List.of(
          "{",
          "}",
          "[",
          "]",
          "\"",
          "\\",
          ",",
          ":",
          "null",
          "true",
          "-",
          "0",
          "1e3",
          ".5",
          "=",
          "\\u",
          "\\ud800",
          "1e999999999",
          "\"x\":{},",
          " ",
          "\n");

  private static final List<Descriptor> TYPES =
      EtcdServices.SERVICES.stream()
          .map(service -> Objects.requireNonNull(service.getSchemaDescriptor()))
          .map(schema -> ((ProtoServiceDescriptorSupplier) schema).getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .flatMap(method -> Stream.of(method.getInputType(), method.getOutputType()))
          .distinct()
          .toList();

  private final Random random = new Random(Long.getLong("fuzz.seed", 1));
  private final DrawnMessages draw = new DrawnMessages(random);

  private DynamicMessage message(int round) {
    return draw.next(TYPES.get(round % TYPES.size()));
  }

  /// Prints a message as JSON, in a random one of the spellings that clients may use.
  private String json(DynamicMessage message) throws Exception {
    var printer = JsonFormat.printer();
    printer = random.nextBoolean() ? printer : printer.preservingProtoFieldNames();
    printer = random.nextBoolean() ? printer : printer.printingEnumsAsInts();
    printer = random.nextBoolean() ? printer : printer.omittingInsignificantWhitespace();
    printer = random.nextBoolean() ? printer : printer.alwaysPrintFieldsWithNoPresence();
    return printer.print(message);
  }

  private static DynamicMessage parse(Descriptor type, Bytes json) throws Exception {
    return DynamicMessage.parseFrom(type, JsonParser.parse(type, json).toArray());
  }

  /// Feeds a body in pieces, and adds its objects to a list.
  private void split(byte[] body, List<Bytes> objects) throws MalformedException {
    var splitter = new JsonSplitter();
    for (int at = 0; at < body.length; ) {
      int length = Math.min(body.length - at, 1 + random.nextInt(40));
      splitter.add(Unpooled.wrappedBuffer(body, at, length));
      at += length;
      // A call that is busy lets pieces pile up.
      if (at == body.length || random.nextBoolean()) {
        for (var object = splitter.next(); object != null; object = splitter.next()) {
          objects.add(object);
        }
      }
    }
  }

  @Test
  void printerAgreesWithJsonFormat() throws Exception {
    var reference = JsonFormat.printer().preservingProtoFieldNames();
    for (int round = 0; round < ROUNDS; round++) {
      var message = message(round);
      var printer =
          new JsonPrinter(message.getDescriptorForType(), Bytes.of(message.toByteArray()));
      var out = Unpooled.buffer();
      while (!printer.print(out, out.readableBytes() + 1 + random.nextInt(50))) {}
      var printed = Bytes.of(out.array(), 0, out.readableBytes());
      assertThat(com.google.gson.JsonParser.parseString(out.toString(UTF_8)))
          .isEqualTo(com.google.gson.JsonParser.parseString(reference.print(message)));
      assertThat(parse(message.getDescriptorForType(), printed)).isEqualTo(message);
    }
  }

  @Test
  void printerOmitsOwnFieldsOfHeaders() throws Exception {
    var header =
        ResponseHeader.newBuilder()
            .setRevision(2)
            .setDisks(ByteString.copyFromUtf8("disk"))
            .setFormerClusterId(7)
            .setLocalReadsMillis(120)
            .addReplicaUrls("http://127.0.0.1:2379");
    var out = Unpooled.buffer();
    new JsonPrinter(ResponseHeader.getDescriptor(), Bytes.of(header.build().toByteArray()))
        .print(out, 100);
    assertThat(out.toString(UTF_8)).isEqualTo("{\"revision\":\"2\"}");
  }

  @Test
  void validBodiesAreSplitAndParsed() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      var messages = List.of(message(round), message(round));
      var body = json(messages.getFirst()) + " \n".repeat(round % 2) + json(messages.getLast());
      var objects = new ArrayList<Bytes>();
      split(body.getBytes(UTF_8), objects);
      assertThat(objects).as(body).hasSameSizeAs(messages);
      for (int i = 0; i < messages.size(); i++) {
        var message = messages.get(i);
        assertThat(parse(message.getDescriptorForType(), objects.get(i))).isEqualTo(message);
      }
    }
  }

  private byte[] damaged(String json, String other) {
    if (random.nextBoolean()) {
      return DrawnRequests.mutated(random, json.getBytes(UTF_8), other.getBytes(UTF_8));
    }
    int at = random.nextInt(json.length());
    var token = TOKENS.get(random.nextInt(TOKENS.size()));
    return new StringBuilder(json)
        .replace(at, at + random.nextInt(3), token)
        .toString()
        .getBytes(UTF_8);
  }

  /// Protobuf's `JsonFormat` accepts more input than the gateway's parser, so the two are compared
  /// only on input that the gateway accepts.
  @Test
  void damagedBodiesAreRefusedOrReadAlike() throws Exception {
    int alike = 0;
    int refused = 0;
    for (int round = 0; round < ROUNDS; round++) {
      var message = message(round);
      var type = message.getDescriptorForType();
      var objects = new ArrayList<Bytes>();
      try {
        split(damaged(json(message), json(message(round))), objects);
        for (var object : objects) {
          var read = parse(type, object);
          var text = new String(object.toArray(), UTF_8);
          // `JsonFormat` refuses line breaks in base64, and takes a number in quotes for an enum's
          // value.
          if (!text.contains("\\n") && !text.contains("\\r")) {
            var expected = DynamicMessage.newBuilder(type);
            JsonFormat.parser().ignoringUnknownFields().merge(text, expected);
            assertThat(read).as(text).isEqualTo(expected.build());
            alike++;
          }
        }
      } catch (MalformedException e) {
        refused++;
      }
    }
    assertThat(alike).isGreaterThan(ROUNDS / 20);
    assertThat(refused).isGreaterThan(ROUNDS / 20);
  }
}
