package io.quorate.cli.admin.groups;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class GroupSettingOptionsTest {
  private static GroupSettingOptions of(String... arguments) {
    return CommandLine.populateCommand(new GroupSettingOptions(), arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"banana", "unlimited", "-1", "0", "1,5GiB"})
  void wrongQuotaIsRejectedWithTheValidForms(String text) {
    assertThatThrownBy(() -> of("--quota=" + text).parse())
        .hasMessageContaining("a size such as 512MiB, none or default");
  }
}
