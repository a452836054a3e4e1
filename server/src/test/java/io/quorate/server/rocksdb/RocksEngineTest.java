package io.quorate.server.rocksdb;

import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineSuite;
import io.quorate.store.storage.engine.Engines;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class RocksEngineTest extends EngineSuite {
  @TempDir private Path directory;

  @Override
  protected Engines place() {
    return new RocksPlace(directory);
  }

  @Override
  protected Engines crash(Engines place, Engine running) throws Exception {
    return ((RocksPlace) place).crash();
  }
}
