package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.command.MachineHead;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupKindTest {
  private final StoreHarness harness = new StoreHarness();

  /// With many other keys, the range delete stays pending in the background, and does not list the
  /// keys that it changes.
  @ParameterizedTest
  @ValueSource(ints = {0, 3_000})
  void kindFollowsTheHeadOfAMachine(int otherKeys) {
    harness.put(MachineHead.KEY.toUtf8(), "keep 1\n");
    assertThat(harness.store.kind()).as("below the feature level").isEqualTo(GroupKind.PLAIN);

    StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD)
        .forEach(each -> harness.store.apply(each, false));
    assertThat(harness.store.kind()).isEqualTo(GroupKind.MACHINE_LOG);

    for (int i = 0; i < otherKeys; i++) {
      harness.put("a" + i, "");
    }
    harness.delete(StoreHarness.deleteOf("a", "z"));
    assertThat(harness.store.kind()).isEqualTo(GroupKind.PLAIN);

    harness.put(MachineHead.KEY.toUtf8(), "keep 1\n");
    assertThat(harness.store.kind()).isEqualTo(GroupKind.MACHINE_LOG);
  }

  /// On replicas of version 0.5.0, the group stays a tree too, until they restart.
  @Test
  void treeStaysOneIfTheLeaseOfAnEarlyMarkEnds() {
    harness.grant(7, 60);
    harness.put(
        StoreHarness.putOf(GroupKind.TREE_MARK.toUtf8(), GroupKind.TREE_MARK_VALUE.toUtf8())
            .setLease(7));
    harness.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    assertThat(harness.store.kind()).isEqualTo(GroupKind.TREE);

    harness.revoke(7);

    assertThat(harness.store.leases().ttls()).isEmpty();
    assertThat(harness.store.kind()).isEqualTo(GroupKind.TREE);
  }
}
