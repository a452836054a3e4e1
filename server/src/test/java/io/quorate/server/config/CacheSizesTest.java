package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheSizesTest {
  private static final long MIB = 1 << 20;

  private static CacheSizes sizes(String size, long heapMib, int nodes) {
    var flags = new Flags(ServerFlags.all());
    flags.read(List.of("--cache-size=" + size), Map.of());
    return CacheSizes.of(flags, heapMib * MIB, nodes);
  }

  @ParameterizedTest
  @CsvSource({
    "auto, 128, 1, 96",
    "auto, 6144, 1, 384",
    "0, 6144, 1, 384",
    "AUTO, 262144, 1, 2048",
    "auto, 6144, 3, 128",
    "auto, 512, 7, 32",
    "100MiB, 6144, 3, 100",
    "0.25 GiB, 6144, 1, 256",
    "64Mi, 6144, 1, 64",
    "33554432, 6144, 1, 32"
  })
  void cachesAddUpToTheBudget(String size, long heapMib, int nodes, long budgetMib) {
    assertThat(sizes(size, heapMib, nodes).total()).isEqualTo(budgetMib * MIB);
  }

  @Test
  void budgetIsDividedAsDocumented() {
    assertThat(sizes("96MiB", 1024, 1))
        .isEqualTo(new CacheSizes(42 * MIB, 20 * MIB, 16 * MIB, 12 * MIB, 6 * MIB));
    assertThat(sizes("1GiB", 16_384, 1))
        .isEqualTo(new CacheSizes(224 * MIB, 504 * MIB, 72 * MIB, 192 * MIB, 32 * MIB));
  }

  @Test
  void storageGetsWhatTheHeapHasNoRoomFor() {
    assertThat(sizes("512MiB", 512, 1).storage()).isEqualTo((512 - 64 - 8) * MIB);
    assertThat(sizes("256MiB", 1024, 2).storage()).isEqualTo((256 - 64 - 8) * MIB);
    assertThat(sizes("auto", 48, 1).storage()).isEqualTo((96 - 8) * MIB - MIB * 3 / 4);
  }

  @Test
  void variableAndFileSetTheBudget(@TempDir Path directory) throws IOException {
    var file = Files.writeString(directory.resolve("c.yml"), "cache-size: 48MiB\n");
    var arguments = List.of("--config-file=" + file);

    assertThat(ServerConfig.parse(arguments, Map.of()).storage().memory().caches().total())
        .isEqualTo(48 * MIB);
    assertThat(
            ServerConfig.parse(arguments, Map.of("QUORATE_CACHE_SIZE", "40MiB"))
                .storage()
                .memory()
                .caches()
                .total())
        .isEqualTo(40 * MIB);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1MiB | 1 | --cache-size must be auto, or a size from 32MiB to 1TiB such as 512MiB or"
            + " 1.5GiB, not \"1MiB\"",
        "-1 | 1 | must be auto, or a size",
        "512 | 1 | such as 512MiB",
        "1,5G | 1 | such as 512MiB or 1.5GiB",
        "1GB | 1 | such as 512MiB or 1.5GiB",
        "1TiB | 64 | --cache-size 1TiB for each of 64 nodes exceeds the"
      })
  void wrongSizeIsExplained(String size, int nodes, String message) {
    assertThatThrownBy(() -> sizes(size, 1024, nodes))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(message);
  }
}
