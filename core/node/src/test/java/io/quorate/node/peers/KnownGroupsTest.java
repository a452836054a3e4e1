package io.quorate.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KnownGroupsTest {
  private static KnownGroups known(int lastNumber, Integer... numbers) {
    return new KnownGroups(lastNumber, new TreeSet<>(List.of(numbers)));
  }

  @Test
  void newerGroupIsNotDeleted() {
    var known = known(3, 1, 3);
    assertThat(List.of(1, 2, 3, 4)).filteredOn(known::isDeleted).containsExactly(2);
    assertThat(known.deletions()).isEqualTo(1);
  }

  @Test
  void olderKnowledgeUndoesNoDeletion() {
    var older = known(3, 1, 2, 3);
    var newer = known(5, 1, 3, 5);
    assertThat(newer.with(older)).isEqualTo(newer);
    assertThat(older.with(newer)).isEqualTo(newer);
    assertThat(newer.with(KnownGroups.NONE)).isEqualTo(newer);
  }
}
