package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request to a [Child], or an answer of [Host]. It is one line on a pipe.
record Message(Kind kind, List<String> words) {
  /// The prefix of each message's line, which distinguishes messages from other output of the JVM.
  private static final String MARK = "quorate-embedded ";

  enum Kind {
    // The requests that control the nodes of an embedded cluster.
    START,
    NUMBERS,
    ADDRESSES,
    PEER_URL,
    STOP,
    RESTART,
    PREPARE_NEXT,
    START_NEXT,
    REMOVE,
    CLOSE,
    // The requests that control a single embedded member of a real cluster.
    START_MEMBER,
    IS_READY,
    FAILURE,
    // The answers of the child process. An answer that reports a failure has one argument, which is
    // the description of the failure.
    DONE,
    BAD_ARGUMENT,
    FAILED
  }

  static Message of(Kind kind, Object... words) {
    return new Message(kind, Stream.of(words).map(String::valueOf).toList());
  }

  /// Returns the message's first argument, parsed as a number.
  int number() {
    return Integer.parseInt(words.get(0));
  }

  void write(OutputStream out) throws IOException {
    var line = new StringBuilder(MARK).append(kind);
    words.forEach(word -> line.append(' ').append(URLEncoder.encode(word, UTF_8)));
    out.write(line.append('\n').toString().getBytes(UTF_8));
    out.flush();
  }

  /// Reads the next message from the pipe, and skips any other output.
  ///
  /// @return null if the other process has closed the pipe
  static @Nullable Message read(BufferedReader in) throws IOException {
    for (var line = in.readLine(); line != null; line = in.readLine()) {
      int mark = line.indexOf(MARK);
      if (mark >= 0) {
        var parts = line.substring(mark + MARK.length()).split(" ", -1);
        var words = Stream.of(parts).skip(1).map(word -> URLDecoder.decode(word, UTF_8));
        return new Message(Kind.valueOf(parts[0]), words.toList());
      }
    }
    return null;
  }
}
