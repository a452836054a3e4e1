package io.quorate.cli.admin.backup;

import com.google.gson.JsonParser;
import io.quorate.archive.format.ReadableFiles;
import io.quorate.server.config.UsageException;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A bucket that is accessed through the program `rclone`. rclone's backend `crypt` encrypts the
/// names and contents of all files.
final class Rclone implements ReadableFiles {
  static final String SCHEME = "rclone:";

  private static final String ROOT = "quoratecrypt:";
  private static final String CONFIG = "RCLONE_CONFIG_QUORATECRYPT_";

  /// Settings for rclone, with few retries, because the callers repeat a failed call. The
  /// environment may override them.
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "RCLONE_RETRIES", "1",
          "RCLONE_LOW_LEVEL_RETRIES", "3",
          "RCLONE_CONTIMEOUT", "15s",
          "RCLONE_TIMEOUT", "1m",
          "RCLONE_LOG_LEVEL", "ERROR",
          "RCLONE_ASK_PASSWORD", "false");

  /// rclone's exit codes for a missing directory and a missing file.
  private static final Set<Integer> NOT_FOUND = Set.of(3, 4);

  private static final Pattern UNDECRYPTABLE =
      Pattern.compile(
          "failed to authenticate decrypted|not an encrypted file|too short to be"
              + " encrypted|truncated block");

  private final String location;
  private final String remote;
  private final Map<String, String> settings = new TreeMap<>();

  /// Configures rclone for an encrypted bucket.
  ///
  /// @param location the prefix [#SCHEME], followed by a remote of rclone with its path
  /// @throws UsageException if rclone is missing
  Rclone(String location, String passphrase) throws IOException {
    this.location = location;
    this.remote = location.substring(SCHEME.length());
    if (!remote.contains(":") && !remote.startsWith("/")) {
      throw new UsageException(
          "%s names no remote of rclone: write it as rclone:REMOTE:BUCKET/PATH"
              .formatted(location));
    }
    var obscured = run("use", List.of(passphrase), "obscure", "-");
    settings.put(CONFIG + "TYPE", "crypt");
    settings.put(CONFIG + "REMOTE", remote);
    settings.put(CONFIG + "PASSWORD", obscured.strip());
    settings.put("RCLONE_INPLACE", "false");
  }

  @Override
  public SortedMap<String, Long> list() throws IOException {
    var sizes = new TreeMap<String, Long>();
    try {
      run("list", List.of(), "lsf", "--files-only", "--format=sp", "--separator=;", ROOT)
          .lines()
          .map(line -> line.split(";", 2))
          .filter(fields -> fields.length == 2 && fields[0].matches("\\d{1,18}"))
          .forEach(fields -> sizes.put(fields[1], Long.parseLong(fields[0])));
    } catch (UnreadableException e) {
      // The directory does not exist until the first upload creates it, so the list is empty.
    }
    return sizes;
  }

  @Override
  public InputStream read(String name, long offset) throws IOException {
    var call =
        new Call("read " + name + " in", "cat", "--no-traverse", "--offset=" + offset, ROOT + name);
    return new BufferedInputStream(new Download(call, name));
  }

  /// Downloads several files in parallel into a local directory.
  void fetch(List<String> names, Path directory) throws IOException {
    run(
        "read",
        names,
        "copy",
        "--files-from=-",
        "--no-traverse",
        "--transfers=8",
        "--buffer-size=0",
        ROOT,
        directory.toAbsolutePath().toString());
  }

  /// Whether the remote replaces files atomically, so that an interrupted [#upload] leaves the old
  /// file intact. Object storage shows only whole objects. On other storage, where a partial file
  /// would be visible, rclone must be able to upload under another name and then rename the file.
  boolean replacesAtomically() throws IOException {
    var answer = run("use", List.of(), "backend", "features", remote);
    var features = JsonParser.parseString(answer).getAsJsonObject().getAsJsonObject("Features");
    Predicate<String> has = name -> features.has(name) && features.get(name).getAsBoolean();
    return has.test("BucketBased") || (has.test("PartialUploads") && has.test("Move"));
  }

  /// Uploads a file that no longer changes. The retention policy may delete the local file during
  /// the upload.
  void upload(Path file, String name) throws IOException {
    run(
        "write " + name + " to",
        List.of(),
        "copyto",
        "--ignore-times",
        "--local-no-check-updated",
        file.toAbsolutePath().toString(),
        ROOT + name);
  }

  void delete(List<String> names) throws IOException {
    run("delete files in", names, "delete", "--files-from=-", ROOT);
  }

  /// Runs rclone, and waits until it has succeeded.
  ///
  /// @param lines the lines for rclone's standard input
  /// @return what the command has printed
  private String run(String verb, List<String> lines, String... arguments) throws IOException {
    try (var call = new Call(verb, arguments)) {
      try (var in = call.process.getOutputStream()) {
        for (var line : lines) {
          in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        }
      } catch (IOException e) {
        call.awaitSuccess(); // rclone's own error says more than a broken pipe.
        throw e;
      }
      var out = new String(call.process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      call.awaitSuccess();
      return out;
    }
  }

  /// One invocation of rclone, which runs as a child process.
  private final class Call implements Closeable {
    private final String verb;
    private final Process process;
    private final Thread errorReader;
    private volatile String lastError = "";

    Call(String verb, String... arguments) {
      this.verb = verb;
      var builder =
          new ProcessBuilder(Stream.concat(Stream.of("rclone"), Stream.of(arguments)).toList());
      DEFAULTS.forEach(builder.environment()::putIfAbsent);
      builder.environment().putAll(settings);
      try {
        process = builder.start();
      } catch (IOException e) {
        throw new UsageException(
            "%s needs the program rclone: install it, and put it on PATH. %s"
                .formatted(location, e.getMessage()));
      }
      errorReader = Thread.ofPlatform().daemon().start(this::readErrors);
    }

    private void readErrors() {
      try (var lines = process.errorReader(StandardCharsets.UTF_8)) {
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
          var text = line.replaceFirst("^[\\d/]+ [\\d:]+ ([A-Z]+ ?: )?", "").strip();
          // Old versions of rclone print an error on several lines, so an indented line continues
          // the previous one.
          lastError =
              Character.isWhitespace(line.isEmpty() ? ' ' : line.charAt(0))
                  ? (lastError + " " + text).strip()
                  : text;
        }
      } catch (IOException e) {
        // Reading rclone's error output fails if the process was ended, which needs no handling.
      }
    }

    void awaitSuccess() throws IOException {
      int exit;
      try {
        exit = process.waitFor();
        errorReader.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while rclone was running", e);
      }
      if (NOT_FOUND.contains(exit)) {
        throw new UnreadableException("it does not exist in " + location);
      } else if (exit != 0 && UNDECRYPTABLE.matcher(lastError).find()) {
        throw new UnreadableException("it cannot be decrypted");
      } else if (exit != 0) {
        throw new IOException("cannot %s %s. rclone says: %s".formatted(verb, location, lastError));
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  /// The content of a file, read from the output of an rclone process. At the end of the output, it
  /// checks that rclone has succeeded, because a failure must not look like the end of the file.
  private final class Download extends InputStream {
    private final Call call;
    private final String name;
    private boolean exists;

    Download(Call call, String name) {
      this.call = call;
      this.name = name;
    }

    @Override
    public int read() throws IOException {
      var one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = call.process.getInputStream().read(bytes, offset, length);
      if (count < 0) {
        call.awaitSuccess();
        // In object storage, rclone treats a missing file as an empty directory, and succeeds. So
        // an empty download is checked against the listing.
        if (!exists && !list().containsKey(name)) {
          throw new UnreadableException("it does not exist in " + location);
        }
      }
      exists = true;
      return count;
    }

    @Override
    public void close() {
      call.close();
    }
  }
}
