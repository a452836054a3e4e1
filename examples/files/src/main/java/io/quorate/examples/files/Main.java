package io.quorate.examples.files;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The commands `ls`, `put`, `get`, `mv`, `mkdir` and `rm`.
public final class Main {
  private static final String USAGE =
      """
      Usage: examples/run files [COMMAND]

      ls [PATH]           list a directory
      put FILE PATH       store a local file
      get PATH [FILE]     copy a file to a local one, or print it
      mv FROM TO          move or rename a file or directory
      mkdir PATH          create a directory
      rm PATH             delete a file or an empty directory

      The commands use the cluster at QUORATE_ENDPOINTS, or else at 127.0.0.1:2379.
      Without a command, all of them are shown on a cluster of their own.\
      """;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final FileSystem files;

  private Main(QuorateClient quorate) {
    files = new FileSystem(quorate.within(TIMEOUT));
  }

  public static void main(String[] arguments) {
    try {
      if (arguments.length == 0) {
        demonstrate();
        return;
      }
      try (var quorate = connect()) {
        if (!new Main(quorate).run(arguments)) {
          System.err.println(USAGE);
          System.exit(2);
        }
      }
    } catch (FileSystemException e) {
      System.err.println("cannot read or write the local file " + e.getFile());
      System.exit(1);
    } catch (FileException | QuorateException | IOException | IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /// Connects to the cluster that the environment variable `QUORATE_ENDPOINTS` names. All keys get
  /// a prefix, so that they do not mix with the keys of other programs.
  private static QuorateClient connect() {
    var named = System.getenv().getOrDefault("QUORATE_ENDPOINTS", "").strip().split("[\\s,]+");
    return QuorateClient.builder()
        .endpoints(named[0].isEmpty() ? new String[] {"127.0.0.1:2379"} : named)
        .namespace("files/")
        .build();
  }

  /// Runs a command.
  ///
  /// @return false if the arguments are not a known command
  private boolean run(String... command) throws IOException {
    var arguments = Arrays.asList(command).subList(1, command.length);
    switch (command[0] + " " + arguments.size()) {
      case "ls 0" -> list("/");
      case "ls 1" -> list(arguments.get(0));
      case "put 2" -> put(Path.of(arguments.get(0)), arguments.get(1));
      case "get 1" -> files.read(arguments.get(0), System.out);
      case "get 2" -> get(arguments.get(0), Path.of(arguments.get(1)));
      case "mv 2" -> files.move(arguments.get(0), arguments.get(1));
      case "mkdir 1" -> files.createDirectory(arguments.get(0));
      case "rm 1" -> files.delete(arguments.get(0));
      default -> {
        return false;
      }
    }
    return true;
  }

  private void list(String path) {
    for (var each : files.list(path)) {
      if (each.isDirectory()) {
        System.out.printf("%34s%s/%n", "", each.name());
      } else {
        System.out.printf(Locale.ROOT, "%12d  %s  %s%n", each.size(), each.changed(), each.name());
      }
    }
  }

  private void put(Path local, String path) throws IOException {
    if (Files.isDirectory(local)) {
      throw new FileException(local + " is a directory");
    }
    try (var content = new BufferedInputStream(Files.newInputStream(local))) {
      files.write(path, local.toAbsolutePath().normalize().getFileName().toString(), content);
    }
  }

  private void get(String path, Path local) throws IOException {
    var file = files.entry(path); // fails for a missing file before the local file is changed
    var target = Files.isDirectory(local) ? local.resolve(file.name()) : local;
    try (var copy = new BufferedOutputStream(Files.newOutputStream(target))) {
      files.read(path, copy);
    }
  }

  private static void demonstrate() throws IOException {
    System.out.println("Starting three nodes in this process.");
    var notes = Files.writeString(Files.createTempFile("notes-", ".txt"), "Buy apples.\n");
    try (var cluster = EmbeddedCluster.builder().nodes(3).start();
        var quorate = cluster.connect()) {
      var main = new Main(quorate);
      main.show("mkdir", "/notes");
      main.show("put", notes.toString(), "/notes/monday.txt");
      main.show("ls", "/notes");
      main.show("mv", "/notes", "/archive");
      System.out.println("\nStopping one of the nodes.");
      cluster.stop(1);
      main.show("get", "/archive/monday.txt");
      main.show("rm", "/archive/monday.txt");
      main.show("ls", "/archive");
    } finally {
      Files.delete(notes);
    }
    System.out.println("\n" + USAGE);
  }

  private void show(String... command) throws IOException {
    System.out.println("\n$ examples/run files " + String.join(" ", List.of(command)));
    run(command);
  }
}
