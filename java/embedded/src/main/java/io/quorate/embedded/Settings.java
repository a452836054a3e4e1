package io.quorate.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings with which the nodes of an embedded cluster start.
///
/// @param directory the data directory, or null for a temporary directory
record Settings(int nodes, String protocol, @Nullable Path directory, @Nullable TlsFiles tls) {
  record TlsFiles(Path authorities, Path certificate, Path key) {}

  /// Encodes the settings as a list of strings, to be sent to the child process.
  List<String> words() {
    var words = new ArrayList<>(List.of(String.valueOf(nodes), protocol));
    words.add(directory == null ? "" : absolute(directory));
    if (tls != null) {
      words.addAll(
          List.of(absolute(tls.authorities), absolute(tls.certificate), absolute(tls.key)));
    }
    return words;
  }

  private static String absolute(Path path) {
    return path.toAbsolutePath().toString();
  }

  /// Decodes settings from the list of strings that [#words()] returns.
  static Settings of(List<String> words) {
    var files = words.stream().skip(3).map(Path::of).toList();
    return new Settings(
        Integer.parseInt(words.get(0)),
        words.get(1),
        words.get(2).isEmpty() ? null : Path.of(words.get(2)),
        files.isEmpty() ? null : new TlsFiles(files.get(0), files.get(1), files.get(2)));
  }
}
