package io.quorate.cli.admin.move.adapters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.move.ports.ProgressLog;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskSnapshotTest {
  private static final Path OF_ETCD =
      Path.of("../server/src/test/resources/io/quorate/server/restore/etcd-3.7.4.db.gz");

  @TempDir Path directory;
  private byte[] bytes;

  @BeforeEach
  void readSnapshot() throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(OF_ETCD))) {
      bytes = in.readAllBytes();
    }
  }

  /// @return how many bytes the check has read from the file
  private long downloadAndVerify(int pieceBytes) throws IOException {
    var log = new ProgressLog(new SystemClock(), _ -> {}, ByteString::toStringUtf8);
    var spool = new SpoolDirectory(directory, log);
    var file = spool.newFile();
    var read = new AtomicLong();
    InvocationHandler counting =
        (_, method, arguments) -> {
          var result = method.invoke(file, arguments);
          read.addAndGet(method.getName().equals("read") ? (int) result : 0);
          return result;
        };
    var counted =
        Proxy.newProxyInstance(null, new Class<?>[] {SeekableByteChannel.class}, counting);
    try (var snapshot = new DiskSnapshot(spool, (SeekableByteChannel) counted)) {
      for (int at = 0; at < bytes.length; at += pieceBytes) {
        snapshot.append(ByteString.copyFrom(bytes, at, Math.min(pieceBytes, bytes.length - at)));
      }
      snapshot.verify();
    }
    return read.get();
  }

  @ParameterizedTest
  @ValueSource(ints = {23, 4_096, 1 << 30})
  void checkReadsOnlyTheFirstPages(int pieceBytes) throws IOException {
    assertThat(downloadAndVerify(pieceBytes)).isBetween(1L, bytes.length / 4L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 32, 33, 5_000})
  void damageIsFound(int fromEnd) {
    bytes[bytes.length - fromEnd] ^= 1;
    assertThatThrownBy(() -> downloadAndVerify(4_096)).hasMessageContaining("SHA-256");
  }

  @Test
  void missingChecksumIsFound() {
    bytes = Arrays.copyOf(bytes, bytes.length - 32);
    assertThatThrownBy(() -> downloadAndVerify(4_096)).hasMessageContaining("SHA-256");
  }
}
