package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE_SECONDS;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A connection to one new tab, by the Chrome DevTools Protocol.
final class DevTools implements AutoCloseable {
  private static final Gson GSON = new Gson();

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, CompletableFuture<JsonObject>> waiting = new ConcurrentHashMap<>();
  private final BiConsumer<String, JsonObject> onEvent;
  private final WebSocket socket;
  private final String session;
  private int lastId;

  /// @param onEvent takes the name and the parameters of each event, on another thread
  DevTools(URI browser, BiConsumer<String, JsonObject> onEvent) {
    this.onEvent = onEvent;
    socket = http.newWebSocketBuilder().buildAsync(browser, new Receiver()).join();
    var tab = send(Map.of(), "Target.createTarget", Map.of("url", "about:blank")).get("targetId");
    session =
        send(Map.of(), "Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
            .get("sessionId")
            .getAsString();
  }

  /// Sends a command to the tab, and waits for its result.
  JsonObject call(String method, Map<String, ?> parameters) {
    return send(Map.of("sessionId", session), method, parameters);
  }

  private synchronized JsonObject send(
      Map<String, String> address, String method, Map<String, ?> parameters) {
    var message = GSON.toJsonTree(address).getAsJsonObject();
    message.addProperty("id", ++lastId);
    message.addProperty("method", method);
    message.add("params", GSON.toJsonTree(parameters));
    var answered = new CompletableFuture<JsonObject>();
    waiting.put(lastId, answered);
    socket.sendText(message.toString(), true).join();
    var answer = answered.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    if (answer.has("error")) {
      throw new AssertionError(method + " failed: " + answer.get("error"));
    }
    return answer.getAsJsonObject("result");
  }

  @Override
  public void close() {
    socket.abort();
    http.shutdownNow();
  }

  private final class Receiver implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        var message = JsonParser.parseString(text.toString()).getAsJsonObject();
        text.setLength(0);
        if (message.has("id")) {
          waiting.remove(message.get("id").getAsInt()).complete(message);
        } else {
          onEvent.accept(message.get("method").getAsString(), message.getAsJsonObject("params"));
        }
      }
      from.request(1);
      return null;
    }
  }
}
