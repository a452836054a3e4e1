package io.quorate.cli.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValueHash;
import java.util.List;
import org.junit.jupiter.api.Test;

class HashKvCommandTest {
  private static HashKvCommand.Row row(long hash, long revision, long compacted) {
    return new HashKvCommand.Row("x", new KeyValueHash(1, hash, revision, compacted));
  }

  private static HashKvCommand.Agreement verdict(HashKvCommand.Row... rows) {
    return HashKvCommand.Agreement.of(List.of(rows));
  }

  @Test
  void onlyComparableHashesAreCompared() {
    assertThat(verdict(row(7, 5, -1), row(7, 5, -1))).isEqualTo(HashKvCommand.Agreement.AGREE);
    assertThat(verdict(row(7, 5, -1), row(8, 5, -1))).isEqualTo(HashKvCommand.Agreement.DIFFER);
    assertThat(verdict()).isEqualTo(HashKvCommand.Agreement.INCOMPARABLE);
    assertThat(verdict(row(7, 5, 3), row(8, 5, 4))).isEqualTo(HashKvCommand.Agreement.INCOMPARABLE);
    assertThat(verdict(row(7, 5, 3), row(7, 6, 3))).isEqualTo(HashKvCommand.Agreement.INCOMPARABLE);
  }
}
