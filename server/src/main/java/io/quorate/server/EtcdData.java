package io.quorate.server;

import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the data of an etcd that ran with the flags of this node.
final class EtcdData {
  private EtcdData() {}

  /// Returns the first directory that holds data of etcd. It looks in the node's data directory,
  /// and then in the directories that only etcd uses.
  static Optional<Path> find(ServerConfig config) {
    return Stream.concat(Stream.of(config.dataDir()), config.etcdDirs().stream())
        .flatMap(directory -> Stream.of(directory.resolve("member"), directory))
        .filter(EtcdData::holdsData)
        .map(Path::toAbsolutePath)
        .findFirst();
  }

  /// Whether a directory holds data of etcd. etcd's directory `member` has a database and a log,
  /// but with `--wal-dir` the log is elsewhere.
  private static boolean holdsData(Path directory) {
    return Files.exists(directory.resolve("snap").resolve("db"))
        || holdsLog(directory.resolve("wal"))
        || holdsLog(directory)
        || isClosedMember(directory);
  }

  private static boolean holdsLog(Path directory) {
    try (var files = Files.newDirectoryStream(directory, "????????????????-????????????????.wal")) {
      return files.iterator().hasNext();
    } catch (IOException e) {
      return false;
    }
  }

  /// Whether the path is a directory named `member` that cannot be read. Only its owner can read
  /// etcd's `member` directory, and this node may run as another user.
  private static boolean isClosedMember(Path directory) {
    return directory.endsWith("member")
        && Files.isDirectory(directory)
        && !Files.isReadable(directory);
  }
}
