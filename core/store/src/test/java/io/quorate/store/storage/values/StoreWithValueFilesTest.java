package io.quorate.store.storage.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.store.StoreHarness;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests how a store drives the work on its value files.
class StoreWithValueFilesTest {
  private final StoreHarness store = new StoreHarness();

  StoreWithValueFilesTest() {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    store.flush();
    store.put("large", "x".repeat(600_000));
    store.flush();
  }

  @Test
  void endOfAnImageFreesItsFilesOnAnIdleNode() {
    var images = new ArrayList<Image>();
    store.store.image(images::add);
    store.settle();
    store.compact(store.put("large", "small").revision());
    store.flush();

    images.getFirst().close();
    store.settle();

    assertThat(store.engines.open("1").folder().list()).isEmpty();
  }

  @Test
  void defragmentationIsAnsweredIfAnImageReplacesTheState() throws Exception {
    var image = store.imageForReplica(1 << 20);
    var answers = new ArrayList<Optional<String>>();
    store.store.defragment(Long.MAX_VALUE, answers::add);

    store.install(image, "2");

    assertThat(answers).containsExactly(Optional.empty());
  }
}
