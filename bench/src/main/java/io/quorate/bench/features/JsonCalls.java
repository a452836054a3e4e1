package io.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import io.quorate.bench.load.Dataset;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Makes the benchmark's calls as JSON over HTTP/1.1. The answers are parsed as streams, so that
/// the client's work stays small.
final class JsonCalls implements KeyCalls {
  private final HttpClient http = HttpClient.newBuilder().version(Version.HTTP_1_1).build();
  private final String address;
  private @Nullable String lockLease;

  JsonCalls(String address) {
    this.address = address;
  }

  private static String base64(Object text) {
    return Base64.getEncoder().encodeToString(text.toString().getBytes(UTF_8));
  }

  /// Posts a request, and passes the name and value of each string or number in the JSON answer to
  /// `goesOn`, until that returns false.
  private void call(String path, Map<String, ?> request, BiPredicate<String, String> goesOn)
      throws IOException, InterruptedException {
    var post =
        HttpRequest.newBuilder(URI.create("http://%s/v3/%s".formatted(address, path)))
            .POST(BodyPublishers.ofString(new Gson().toJson(request)));
    var response = http.send(post.build(), BodyHandlers.ofInputStream());
    try (var in = new JsonReader(new InputStreamReader(response.body(), UTF_8))) {
      Dataset.expect("the status of " + path, 200, response.statusCode());
      in.setStrictness(Strictness.LENIENT); // a streamed answer has several documents
      var name = "";
      for (boolean more = true; more; ) {
        switch (in.peek()) {
          case BEGIN_OBJECT -> in.beginObject();
          case END_OBJECT -> in.endObject();
          case BEGIN_ARRAY -> in.beginArray();
          case END_ARRAY -> in.endArray();
          case NAME -> name = in.nextName();
          case STRING, NUMBER -> more = goesOn.test(name, in.nextString());
          case BOOLEAN, NULL -> in.skipValue();
          case END_DOCUMENT -> more = false;
        }
      }
    }
  }

  /// Posts a request, and returns the values of all fields of the answer that have the name
  /// `wanted`. Fails if there is none.
  private List<String> fields(String path, Map<String, ?> request, String wanted)
      throws IOException, InterruptedException {
    var values = new ArrayList<String>();
    call(path, request, (name, value) -> !name.equals(wanted) || values.add(value));
    if (values.isEmpty()) {
      throw new IllegalStateException("the answer of %s has no %s".formatted(path, wanted));
    }
    return values;
  }

  private Read read(String path, Map<String, ?> request, Query query)
      throws IOException, InterruptedException {
    var keys = new LongAdder();
    var bytes = new LongAdder();
    call(
        path,
        request,
        (name, value) -> {
          switch (name) {
            case "key" -> keys.increment();
            case "value" -> bytes.add(Base64.getDecoder().decode(value).length);
            case "count" -> keys.add(query.part() == Query.Part.COUNT ? Long.parseLong(value) : 0);
            default -> {}
          }
          return true;
        });
    return new Read(keys.sum(), bytes.sum());
  }

  private static Map<String, ?> range(Query query) {
    boolean isSorted = query.sort() != Query.Sort.KEY;
    return Map.of(
        "key",
        base64(query.range().key()),
        "range_end",
        base64(query.range().end()),
        "limit",
        query.limit(),
        "revision",
        query.revision(),
        "keys_only",
        query.part() == Query.Part.KEYS,
        "count_only",
        query.part() == Query.Part.COUNT,
        "sort_target",
        !isSorted ? "KEY" : query.sort() == Query.Sort.VALUE ? "VALUE" : "MOD",
        "sort_order",
        !isSorted ? "NONE" : query.descending() ? "DESCEND" : "ASCEND");
  }

  @Override
  public void put(String key, String value) throws Exception {
    fields("kv/put", Map.of("key", base64(key), "value", base64(value)), "revision");
  }

  @Override
  public Read read(Query query) throws Exception {
    return read("kv/range", range(query), query);
  }

  @Override
  public long delete(String key) throws Exception {
    return Long.parseLong(
        fields("kv/deleterange", Map.of("key", base64(key)), "deleted").getFirst());
  }

  @Override
  public Read readAndPut(Query query, String key) throws Exception {
    var read = Map.of("request_range", range(query));
    var put = Map.of("request_put", Map.of("key", base64(key)));
    return read("kv/txn", Map.of("success", List.of(read, put)), query);
  }

  private String grant(int seconds) throws Exception {
    return fields("lease/grant", Map.of("TTL", seconds), "ID").getFirst();
  }

  @Override
  public void grantAndRevoke() throws Exception {
    fields("lease/revoke", Map.of("ID", grant(60)), "revision");
  }

  @Override
  public void lockAndUnlock(String name) throws Exception {
    if (lockLease == null) {
      lockLease = grant(86_400);
    }
    var key = fields("lock/lock", Map.of("name", base64(name), "lease", lockLease), "key");
    fields("lock/unlock", Map.of("key", key.getFirst()), "revision");
  }

  @Override
  public void replay(String prefix, long revision, int events) throws Exception {
    var end = KeyRange.prefix(prefix).end();
    var watch = Map.of("key", base64(prefix), "range_end", base64(end), "start_revision", revision);
    var got = new AtomicInteger();
    call(
        "watch",
        Map.of("create_request", watch),
        (name, _) -> !name.equals("value") || got.incrementAndGet() < events);
    Dataset.expect("events", events, got.get());
  }

  @Override
  public void hash() throws Exception {
    fields("maintenance/hashkv", Map.of(), "hash");
  }

  @Override
  public long snapshot() throws Exception {
    var bytes = new LongAdder();
    call(
        "maintenance/snapshot",
        Map.of(),
        (name, value) -> {
          bytes.add(name.equals("blob") ? Base64.getDecoder().decode(value).length : 0);
          return true;
        });
    return bytes.sum();
  }

  @Override
  public long members() throws Exception {
    return fields("cluster/member/list", Map.of(), "ID").size();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
