package io.quorate.store.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.journal.FormatException;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.HeapEngines;
import org.junit.jupiter.api.Test;

class FormatTest {
  private final Engine engine = new HeapEngines().open("1");

  @Test
  void claimingAnEngineIsIdempotent() {
    Meta.claim(engine);
    Meta.claim(engine);
    assertThat(engine.get(Family.META, MetaKey.FORMAT.key())).isEqualTo(Bytes.utf8("1"));
  }

  @Test
  void storeOfANewerFormatIsRefusedUnchanged() {
    var batch = new Batch();
    batch.put(Family.META, MetaKey.FORMAT.key(), Bytes.utf8("3"));
    engine.write(batch);
    assertThatThrownBy(() -> Meta.claim(engine))
        .isInstanceOf(FormatException.class)
        .hasMessage(
            "the store has format 3, and this version of Quorate reads format 1 or 2: run the"
                + " version that wrote it, or a newer one");
    assertThat(engine.get(Family.META, MetaKey.FORMAT.key())).isEqualTo(Bytes.utf8("3"));
  }

  @Test
  void storeOfAHigherFeatureLevelIsRefused() {
    var batch = new Batch();
    Meta.putFeatureLevel(batch, FeatureLevel.UNDERSTOOD + 1);
    engine.write(batch);
    assertThatThrownBy(() -> Meta.claim(engine))
        .isInstanceOf(FormatException.class)
        .hasMessage(
            "the store has feature level %s, and this version of Quorate supports levels up to %s:"
                    .formatted(FeatureLevel.UNDERSTOOD + 1, FeatureLevel.UNDERSTOOD)
                + " run the version that wrote it, or a newer one");
  }

  @Test
  void earlierVersionsRefuseAStoreWithAFeatureLevel() {
    var batch = new Batch();
    Meta.putFeatureLevel(batch, 1);
    engine.write(batch);
    Meta.claim(engine);
    assertThat(engine.get(Family.META, MetaKey.FORMAT.key())).isNotEqualTo(Bytes.utf8("1"));
  }
}
