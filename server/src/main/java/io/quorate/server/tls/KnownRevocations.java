package io.quorate.server.tls;

import io.quorate.api.tls.Revocations;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import io.quorate.services.auth.AuthPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The revocations that a node has ever read or received, for its clients and for its peers. They
/// are also kept in a file, because a node verifies certificates before it can reach the cluster.
final class KnownRevocations implements AuthPorts.Revocations {
  private static final String FILE = "revoked";
  private static final String CLIENT = "client ";
  private static final String PEER = "peer ";

  final Revocations ofClients = new Revocations();
  final Revocations ofPeers = new Revocations();

  private final Path file;
  private int savedSize;

  /// Reads the file in a data directory, if it exists.
  ///
  /// @throws UsageException if it cannot be read
  KnownRevocations(Path directory) {
    file = directory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        var lines = Files.readAllLines(file);
        if (!lines.stream().allMatch(line -> line.matches("(client|peer)( [-0-9a-f]+){3}"))) {
          throw new IOException("it is damaged");
        }
        addAll(lines);
      }
    } catch (IOException e) {
      throw new UsageException(
          "cannot read the revoked certificates in %s: %s; copy that file from another node, or delete it to take the revocations from the cluster's data"
              .formatted(file, FileDisk.reason(e)));
    }
    savedSize = size();
  }

  @Override
  public int size() {
    return ofClients.lines().size() + ofPeers.lines().size();
  }

  @Override
  public Stream<String> lines() {
    return Stream.concat(
        ofClients.lines().stream().map(CLIENT::concat), ofPeers.lines().stream().map(PEER::concat));
  }

  @Override
  public void addAll(Collection<String> lines) {
    for (var line : lines) {
      var side = line.startsWith(CLIENT) ? ofClients : ofPeers;
      side.lines().add(line.substring(line.indexOf(' ') + 1));
    }
  }

  /// Writes the file if there are new revocations. Only one thread at a time calls this method.
  void save() throws IOException {
    int size = size();
    if (size > savedSize) {
      PemFiles.replace(file, lines().collect(Collectors.joining("\n", "", "\n")));
      savedSize = size;
    }
  }
}
