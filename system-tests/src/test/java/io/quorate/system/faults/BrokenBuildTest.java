package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the patch of each deliberate bug still fits the sources, so that an outdated patch
/// is found long before the slow linearizability checks run.
class BrokenBuildTest {
  @ParameterizedTest
  @EnumSource
  void patchStillFits(BrokenBuild build) {
    assertThatNoException().isThrownBy(build::source);
  }
}
