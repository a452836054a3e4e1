package io.quorate.cli.admin.groups;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class GroupSettingOptionsTest {
  private static GroupSettingOptions of(String... arguments) {
    return CommandLine.populateCommand(new GroupSettingOptions(), arguments);
  }

  @Test
  void delayForDefaultIsRejectedBeforeTheOtherOptionsAreSent() {
    var options = of("--local-reads=100ms", "--quota=1GiB");
    assertThatThrownBy(() -> options.requireSuitableFor("default"))
        .hasMessageContaining("default cannot have local reads");
    assertThatCode(() -> options.requireSuitableFor("config")).doesNotThrowAnyException();
    assertThatCode(() -> of("--local-reads=0").requireSuitableFor("default"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"banana", "unlimited", "-1", "0", "1,5GiB"})
  void wrongQuotaIsRejectedWithTheValidForms(String text) {
    assertThatThrownBy(() -> of("--quota=" + text).parse())
        .hasMessageContaining("a size such as 512MiB, none or default");
  }
}
