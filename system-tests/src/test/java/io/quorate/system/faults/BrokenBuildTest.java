package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Reports an outdated patch long before the judge runs.
class BrokenBuildTest {
  @ParameterizedTest
  @EnumSource
  void patchStillFits(BrokenBuild build) {
    assertThatNoException().isThrownBy(build::source);
  }
}
