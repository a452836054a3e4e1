package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineView;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The revocations that any node has read in its revocation lists. Each is a line of text that only
/// the nodes' TLS code interprets. None is ever removed.
public final class RevokedCertificates {
  /// The codec of the request of [UserCommands#ADD_REVOCATIONS].
  public static final Codec<List<String>> CODEC =
      Codec.of((lines, out) -> out.strings(lines), WireReader::strings);

  /// The maximum number of revocations, because they stay on the heap.
  private static final int MAX_SIZE = 100_000;

  private final AuthRecords.Writer records;
  private final Set<String> lines = new TreeSet<>();

  RevokedCertificates(EngineView stored, AuthRecords.Writer records) {
    this.records = records;
    AuthRecords.read(stored, AuthRecords.REVOCATION, (line, _) -> lines.add(line.toUtf8()));
  }

  public Set<String> all() {
    return Collections.unmodifiableSet(lines);
  }

  public boolean isFull() {
    return lines.size() >= MAX_SIZE;
  }

  void add(List<String> added) {
    for (var line : added) {
      if (!isFull() && lines.add(line)) {
        records.put(AuthRecords.key(AuthRecords.REVOCATION, Bytes.utf8(line)), Bytes.EMPTY);
      }
    }
  }

  void write(WireWriter out) {
    lines.forEach(out::string);
  }
}
