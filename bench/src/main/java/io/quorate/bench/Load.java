package io.quorate.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Runs h2load, which repeats one gRPC request over one connection. All systems get the same load.
final class Load {
  /// The kind of request.
  enum Kind {
    PUT("puts", "Put", ""),
    GET("linearizable gets", "Range", ""),
    SERIALIZABLE_GET("serializable gets", "Range", ""),
    /// Reads that only Quorate has.
    SEQUENTIAL_GET("sequential gets", "Range", "quorate-min-revision: 1"),
    BOUNDED_GET("gets at most 100 ms old", "Range", "quorate-max-staleness: 100");

    /// The kinds that etcd supports as well.
    static final List<Kind> COMMON = List.of(PUT, GET, SERIALIZABLE_GET);

    final String label;
    final String method;
    final String metadata;

    /// @param metadata of each request, as `name: value`; empty for none
    Kind(String label, String method, String metadata) {
      this.label = label;
      this.method = method;
      this.metadata = metadata;
    }
  }

  /// @param perSecond answers per second
  /// @param p50 microseconds
  /// @param p99 microseconds
  record Result(long count, double perSecond, long p50, long p99) {
    Result withCount(long other) {
      return new Result(other, perSecond, p50, p99);
    }
  }

  private static final String KEY = "hot";
  private static final int VALUE = 256;

  private final Path directory;

  Load(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    var key = ByteString.copyFromUtf8(KEY);
    write(
        Kind.PUT,
        PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[VALUE])).build());
    for (var kind : List.of(Kind.GET, Kind.SEQUENTIAL_GET, Kind.BOUNDED_GET)) {
      write(kind, RangeRequest.newBuilder().setKey(key).build());
    }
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

  Result run(Kind kind, int port, int inFlight, int seconds)
      throws IOException, InterruptedException {
    var log = directory.resolve("h2load.log");
    Files.deleteIfExists(log);
    var output = directory.resolve("h2load.out");
    var command =
        new ArrayList<>(
            List.of(
                "h2load",
                "--duration=" + seconds,
                "--clients=1",
                "--threads=1",
                "--max-concurrent-streams=" + inFlight,
                "--data=" + body(kind),
                "--log-file=" + log,
                "--header=te: trailers",
                "--header=content-type: application/grpc"));
    if (!kind.metadata.isEmpty()) {
      command.add("--header=" + kind.metadata);
    }
    command.add("http://127.0.0.1:%s/etcdserverpb.KV/%s".formatted(port, kind.method));
    var process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (process.waitFor() != 0) {
      throw new IOException("h2load failed: " + Files.readString(output));
    }
    return read(Files.readAllLines(log), seconds);
  }

  /// Reads a log of h2load. Each line has the start of a request, the HTTP status, and the latency
  /// in microseconds.
  static Result read(List<String> log, double seconds) throws IOException {
    var micros = new long[log.size()];
    for (int i = 0; i < micros.length; i++) {
      var fields = log.get(i).split("\t", -1);
      if (!fields[1].equals("200")) {
        throw new IOException("an answer failed: " + log.get(i));
      }
      micros[i] = Long.parseLong(fields[2]);
    }
    return of(micros, seconds);
  }

  static Result of(long[] micros, double seconds) {
    Arrays.sort(micros);
    if (micros.length == 0) {
      return new Result(0, 0, 0, 0);
    }
    return new Result(
        micros.length,
        micros.length / seconds,
        micros[micros.length / 2],
        micros[(int) (micros.length * 0.99)]);
  }
}
