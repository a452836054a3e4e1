package io.quorate.store.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.storage.space.HeldStates.Use;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldStatesTest {
  /// The size of the store's only value, and so roughly the size of the store.
  private static final int BYTES = 50_000;

  private final StoreHarness store = new StoreHarness();
  private final HeldStates held = store.store.disk().held();
  private final List<String> givenUp = new ArrayList<>();

  HeldStatesTest() {
    rewrite();
  }

  private void rewrite() {
    store.put("k", "x".repeat(BYTES));
    store.compact(store.store.revision());
    store.settle();
  }

  private HeldStates.Hold hold(Use use, String name) {
    return held.add(use, () -> givenUp.add(name));
  }

  @Test
  void watchesGoFirstAndTheQuotaSparesTheLastState() {
    hold(Use.BACKUP, "backup");
    rewrite();
    hold(Use.READ, "read");
    rewrite();
    hold(Use.WATCH, "older watch");
    rewrite();
    hold(Use.WATCH, "newer watch");
    rewrite();
    hold(Use.WATCH, "ended").end();

    held.limit(-1, 0);
    held.limit(5 * BYTES, 0);
    assertThat(givenUp).isEmpty();
    held.limit(7 * BYTES / 2, 0);
    assertThat(givenUp).containsExactly("older watch");
    held.limit(1, 0);
    assertThat(givenUp).containsExactly("older watch", "newer watch", "read");
  }

  @Test
  void stateKeepsNoMoreThanTheStoreHad() {
    hold(Use.READ, "first");
    hold(Use.READ, "second");
    for (int i = 0; i < 10; i++) {
      rewrite();
    }
    held.limit(2 * BYTES, 0);
    assertThat(givenUp).isEmpty();
  }

  @Test
  void fullDiskAllowsABackupUntilThatKeepsPurgedVersions() {
    store.hasRoom = false;
    hold(Use.BACKUP, "backup");
    held.limit(-1, 0);
    assertThat(givenUp).isEmpty();

    store.hasRoom = true;
    rewrite();
    store.hasRoom = false;
    held.limit(-1, 0);
    assertThat(givenUp).containsExactly("backup");
  }

  @Test
  void waitingHashIsGivenUpAndTheOthersAreAnswered() {
    var answers = new ArrayList<HashOutcome>();
    store.store.reads().hash(0, answers::add);
    store.store.reads().hash(0, answers::add);
    store.hasRoom = false;
    store.store.reads().hash(0, answers::add);

    held.limit(-1, 0);
    assertThat(answers).containsExactly(new HashOutcome.Failed(Failure.COMPACTED));
    store.settle();
    assertThat(answers.subList(1, 3)).hasOnlyElementsOfType(StoreHash.class);
  }
}
