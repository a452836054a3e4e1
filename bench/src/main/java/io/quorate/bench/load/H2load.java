package io.quorate.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// Runs h2load, which repeats one request. All systems get the same load.
public final class H2load {
  /// The kind of request.
  public enum Kind {
    PUT("puts", "Put"),
    GET("linearizable gets", "Range"),
    SERIALIZABLE_GET("serializable gets", "Range");

    public final String label;
    private final String method;

    Kind(String label, String method) {
      this.label = label;
      this.method = method;
    }
  }

  private static final String KEY = "hot";
  private static final int VALUE = 256;

  private static final Pattern BODY_BYTES = Pattern.compile("\\((\\d+)\\) data");

  private final Path directory;

  public H2load(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    var key = ByteString.copyFromUtf8(KEY);
    write(
        Kind.PUT,
        PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[VALUE])).build());
    write(Kind.GET, RangeRequest.newBuilder().setKey(key).build());
    write(
        Kind.SERIALIZABLE_GET, RangeRequest.newBuilder().setKey(key).setSerializable(true).build());
  }

  /// Writes a gRPC frame: a byte for "not compressed", the length, and the message.
  private void write(Kind kind, MessageLite message) throws IOException {
    try (var out = new DataOutputStream(Files.newOutputStream(body(kind)))) {
      out.writeByte(0);
      out.writeInt(message.getSerializedSize());
      message.writeTo(out);
    }
  }

  private Path body(Kind kind) {
    return directory.resolve(kind + ".bin");
  }

  /// Sends gRPC requests over one connection.
  public Result run(Kind kind, int port, int inFlight, int seconds)
      throws IOException, InterruptedException {
    return run(kind, port, 1, inFlight, seconds);
  }

  /// Sends gRPC requests over several connections. A failed gRPC call also has the HTTP status 200,
  /// but no body, so failures are detected by size: all answers must be at least as large as the
  /// answer to a first call. A later answer can only be larger, because its revision is higher.
  ///
  /// @param inFlight the number of requests in flight on each connection
  public Result run(Kind kind, int port, int connections, int inFlight, int seconds)
      throws IOException, InterruptedException {
    var call =
        List.of(
            "--data=" + body(kind),
            "--header=te: trailers",
            "--header=content-type: application/grpc",
            "http://127.0.0.1:%s/etcdserverpb.KV/%s".formatted(port, kind.method));
    var first = execute(call, "--requests=1");
    var all =
        execute(
            call,
            "--duration=" + seconds,
            "--clients=" + connections,
            "--max-concurrent-streams=" + inFlight);
    var result = read(Files.readAllLines(log()), seconds);
    checkBodies(first, all, result.count(), kind == Kind.PUT ? 1 : VALUE);
    return result;
  }

  /// Throws if the total size of the answers shows that some calls have failed.
  ///
  /// @param first the output of h2load for one call
  /// @param all the output of h2load for the measured calls
  static void checkBodies(String first, String all, long calls, int leastBytes) throws IOException {
    long each = bodyBytes(first);
    if (each < leastBytes || bodyBytes(all) < calls * each) {
      throw new IOException(
          "calls have failed: the first answer has %s bytes, and %s answers have %s"
              .formatted(each, calls, bodyBytes(all)));
    }
  }

  private static long bodyBytes(String output) throws IOException {
    var found = BODY_BYTES.matcher(output);
    if (!found.find()) {
      throw new IOException("h2load has not reported its traffic: " + output);
    }
    return Long.parseLong(found.group(1));
  }

  /// Sends [Kind#GET] as JSON over HTTP/1, one at a time on each connection.
  public Result getAsJson(int port, int connections, int seconds)
      throws IOException, InterruptedException {
    var key = Base64.getEncoder().encodeToString(KEY.getBytes(StandardCharsets.UTF_8));
    var body = Files.writeString(directory.resolve("get.json"), "{\"key\": \"%s\"}".formatted(key));
    execute(
        List.of("--h1", "--data=" + body, "http://127.0.0.1:%s/v3/kv/range".formatted(port)),
        "--duration=" + seconds,
        "--clients=" + connections);
    return read(Files.readAllLines(log()), seconds);
  }

  private Path log() {
    return directory.resolve("h2load.log");
  }

  /// Runs h2load with the given arguments, and returns its output.
  private String execute(List<String> call, String... load)
      throws IOException, InterruptedException {
    Files.deleteIfExists(log());
    var output = directory.resolve("h2load.out");
    var command = new ArrayList<>(List.of("h2load", "--log-file=" + log()));
    command.addAll(List.of(load));
    command.addAll(call);
    var process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (process.waitFor() != 0) {
      throw new IOException("h2load failed: " + Files.readString(output));
    }
    return Files.readString(output);
  }

  /// Reads a log of h2load. Each line has the start of a request, the HTTP status, and the latency
  /// in microseconds.
  public static Result read(List<String> log, double seconds) throws IOException {
    var micros = new long[log.size()];
    for (int i = 0; i < micros.length; i++) {
      var fields = log.get(i).split("\t", -1);
      if (!fields[1].equals("200")) {
        throw new IOException("an answer failed: " + log.get(i));
      }
      micros[i] = Long.parseLong(fields[2]);
    }
    return Result.of(micros, seconds);
  }
}
