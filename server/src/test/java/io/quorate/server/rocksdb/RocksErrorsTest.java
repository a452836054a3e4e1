package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class RocksErrorsTest {
  @ParameterizedTest
  @CsvSource({"Corruption, true", "IOError, false"})
  void onlyCorruptionIsDamage(Status.Code code, boolean isDamage) {
    var cause = new RocksDBException(new Status(code, Status.SubCode.None, ""));

    assertThat(RocksErrors.ofRead(cause).isDamage()).isEqualTo(isDamage);
  }
}
