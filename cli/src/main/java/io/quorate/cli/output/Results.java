package io.quorate.cli.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The standard output of a command, for text in UTF-8 and for bytes. Unlike a `PrintWriter`, it
/// remembers why a write failed.
public final class Results extends OutputStream {
  private final OutputStream out;
  private volatile @Nullable String failure;

  public Results(OutputStream out) {
    this.out = out;
  }

  public static Results toStdout() {
    return new Results(new FileOutputStream(FileDescriptor.out));
  }

  public Writer writer() {
    return new Writer(this);
  }

  /// A `PrintWriter` that can also write raw bytes between its text.
  static final class Writer extends PrintWriter {
    private final Results results;

    private Writer(Results results) {
      super(results, true, StandardCharsets.UTF_8);
      this.results = results;
    }

    void bytes(byte[] bytes) {
      flush();
      try {
        results.write(bytes, 0, bytes.length);
      } catch (IOException e) {
        setError();
      }
    }
  }

  /// Returns why a write to stdout failed. The result is empty if none failed, or if only the
  /// reader has gone, as with `| head`.
  public Optional<String> failure() {
    return Optional.ofNullable(failure).filter(why -> !why.startsWith("Broken pipe"));
  }

  @Override
  public void write(int each) throws IOException {
    write(new byte[] {(byte) each}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      throw e;
    }
  }
}
