package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.server.gateway.Routes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Calls the JSON gateway of etcd or Quorate.
///
/// Each response must be spelled exactly as protobuf's `JsonFormat` spells it. So two servers whose
/// messages are equal have also sent equal JSON.
final class JsonClient implements AutoCloseable {
  private static final JsonFormat.Printer AS_DECLARED =
      JsonFormat.printer().preservingProtoFieldNames();

  /// The messages of a call, and how it ended.
  ///
  /// @param status an error's text ends with the HTTP status
  record Answer(List<Message> messages, Status status) {}

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String endpoint;

  /// Selects the path and the spelling of the next request.
  private int calls;

  JsonClient(String endpoint) {
    this.endpoint = endpoint;
  }

  Answer call(MethodDescriptor<?, ?> method, Message request, @Nullable String token, int seconds)
      throws Exception {
    calls++;
    var paths = Routes.of(method.getFullMethodName());
    var printer = calls % 3 == 0 ? JsonFormat.printer().printingEnumsAsInts() : AS_DECLARED;
    var post =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + paths.get(calls % paths.size())))
            .timeout(Duration.ofSeconds(seconds + 10))
            .header("Grpc-Timeout", seconds + "S")
            .POST(HttpRequest.BodyPublishers.ofString(printer.print(request)));
    if (token != null) {
      post.header("Authorization", calls % 2 == 0 ? token : "Bearer " + token);
    }
    var response = http.send(post.build(), HttpResponse.BodyHandlers.ofString());
    boolean isStream = !method.getType().serverSendsOneMessage();
    var messages = new ArrayList<Message>();
    for (var line : response.body().lines().toList()) {
      var json = JsonParser.parseString(line).getAsJsonObject();
      if (isStream ? json.has("error") : response.statusCode() != 200) {
        var error = isStream ? json.getAsJsonObject("error") : json;
        assertThat(error.keySet()).containsExactly("code", "message");
        var text = error.get("message").getAsString() + ", HTTP " + response.statusCode();
        return new Answer(
            messages, Status.fromCodeValue(error.get("code").getAsInt()).withDescription(text));
      }
      messages.add(message(method, isStream ? json.get("result") : json));
    }
    return new Answer(messages, Status.OK);
  }

  private static Message message(MethodDescriptor<?, ?> method, JsonElement json)
      throws InvalidProtocolBufferException {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getResponseMarshaller();
    var prototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    var message = prototype.newBuilderForType();
    JsonFormat.parser().merge(json.toString(), message);
    assertThat(json).isEqualTo(JsonParser.parseString(AS_DECLARED.print(message)));
    return message.build();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
