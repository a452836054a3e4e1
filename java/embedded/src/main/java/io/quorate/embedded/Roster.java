package io.quorate.embedded;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.quorate.server.local.LocalMember;
import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The nodes of an embedded cluster by their numbers, which begin with 1 and are never reused.
///
/// Nodes know each other by their ports, so the ports are stored in the cluster's directory. The
/// file `ports` has two lines for each founding node. The file `changes` has a line `add NUMBER
/// CLIENT_PORT PEER_PORT` or `remove NUMBER` for each later change. The empty file `tls` marks a
/// cluster with TLS.
final class Roster {
  private static final String TOKEN = "quorate-embedded";

  private final Path directory;
  private final List<LocalMember> founders;
  private final Map<Integer, LocalMember> members = new TreeMap<>();
  private final boolean usesTls;
  private int lastNumber;

  /// Reads the nodes of a directory, or chooses the nodes of a new cluster.
  ///
  /// @param size the number of nodes; for a cluster that already exists in the directory, either
  ///   its original or its current number
  Roster(Path directory, int size, boolean usesTls) throws IOException {
    this.directory = directory;
    this.usesTls = usesTls;
    keepScheme(directory.resolve("ports"), directory.resolve("tls"));
    founders =
        readOrChooseFounders(directory.resolve("ports"), size).stream()
            .map(each -> each.usingTls(usesTls))
            .toList();
    founders.forEach(each -> members.put(++lastNumber, each));
    if (Files.exists(changes())) {
      Files.readAllLines(changes()).forEach(this::apply);
    }
    if (size != founders.size() && size != members.size()) {
      throw new IllegalArgumentException(
          "%s holds a cluster of %s nodes, not %s".formatted(directory, members.size(), size));
    }
  }

  /// Records whether the cluster uses TLS, and fails if that has changed. The nodes know each other
  /// by their URLs, so a kept cluster cannot change its scheme.
  private void keepScheme(Path ports, Path marker) throws IOException {
    if (Files.exists(ports) && Files.exists(marker) != usesTls) {
      throw new IllegalArgumentException(
          "%s holds a cluster %s TLS: start it the same way, or use another directory"
              .formatted(directory, usesTls ? "without" : "with"));
    } else if (usesTls) {
      Files.createDirectories(directory);
      Files.write(marker, List.of());
    }
  }

  private static List<LocalMember> readOrChooseFounders(Path file, int size) throws IOException {
    if (!Files.exists(file)) {
      var chosen = new ArrayList<String>();
      while (chosen.size() < 2 * size) {
        chosen.add(String.valueOf(FreePorts.next()));
      }
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.write(file, chosen);
    }
    var ports = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
    var founders = new ArrayList<LocalMember>();
    for (int i = 0; i + 1 < ports.size(); i += 2) {
      founders.add(LocalMember.onLoopback(founders.size() + 1, ports.get(i), ports.get(i + 1)));
    }
    return founders;
  }

  private Path changes() {
    return directory.resolve("changes");
  }

  private void apply(String change) {
    var words = change.split(" ", -1);
    int number = Integer.parseInt(words[1]);
    if (words[0].equals("add")) {
      lastNumber = number;
      members.put(
          number,
          LocalMember.onLoopback(number, Integer.parseInt(words[2]), Integer.parseInt(words[3]))
              .usingTls(usesTls));
    } else {
      members.remove(number);
    }
  }

  private void record(String change) throws IOException {
    Files.write(changes(), List.of(change), CREATE, APPEND);
    apply(change);
  }

  List<Integer> numbers() {
    return List.copyOf(members.keySet());
  }

  List<LocalMember> members() {
    return List.copyOf(members.values());
  }

  /// Returns the node with the given number.
  ///
  /// @throws IllegalArgumentException if there is no such node
  LocalMember member(int number) {
    var member = members.get(number);
    if (member == null) {
      throw new IllegalArgumentException(
          "there is no node %s, only %s".formatted(number, members.keySet()));
    }
    return member;
  }

  Path data(int number) {
    return directory.resolve(member(number).name());
  }

  /// The flags that start a node. The caller may add to the list.
  List<String> flags(int number) {
    return number <= founders.size()
        ? member(number).flags(founders, TOKEN, data(number))
        : member(number).joinFlags(members(), TOKEN, data(number));
  }

  /// Chooses the name and the ports of the next node, which the caller then passes to [#add].
  LocalMember next() throws IOException {
    return LocalMember.onLoopback(lastNumber + 1, unusedPort(), unusedPort()).usingTls(usesTls);
  }

  /// A free port that no member has. Being free is not enough, because the ports of a stopped node
  /// are free too.
  private int unusedPort() throws IOException {
    while (true) {
      int port = FreePorts.next();
      if (members().stream()
          .noneMatch(each -> each.clientPort() == port || each.peerPort() == port)) {
        return port;
      }
    }
  }

  /// Records a new node in the roster.
  ///
  /// @return the node's number
  int add(LocalMember next) throws IOException {
    record("add %s %s %s".formatted(lastNumber + 1, next.clientPort(), next.peerPort()));
    return lastNumber;
  }

  void remove(int number) throws IOException {
    record("remove " + number);
  }
}
