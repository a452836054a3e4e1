package io.quorate.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;

class HeapEngineTest extends EngineSuite {
  @Override
  protected Engines place() {
    return new HeapEngines();
  }

  @Override
  protected Engines crash(Engines place, Engine running) {
    return place;
  }

  @Test
  void engineOfAnEarlierRunWritesNothing() {
    var place = new HeapEngines();
    var crashed = place.open("1");
    place.open("1");

    assertThatExceptionOfType(EngineException.class).isThrownBy(crashed::sync);
    assertThatExceptionOfType(EngineException.class).isThrownBy(() -> crashed.write(new Batch()));
  }
}
