package io.quorate.cli.admin.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaintextWarningTest {
  private static Optional<String> warning(String typed, String inUse) {
    var members =
        Stream.of(inUse.split(" ", -1))
            .map(url -> new Member(1, "n", List.of(url), List.of(), false))
            .toList();
    return PlaintextWarning.of(0xab, List.of(typed.split(" ", -1)), members);
  }

  @ParameterizedTest
  @CsvSource({
    "http://c:1, https://a:1 https://b:1, true",
    "http://c:1, https://a:1 http://c:1, true",
    "https://c:1 http://c:2, https://a:1, true",
    "https://c:1, https://a:1, false",
    "https://c:1, http://a:1, false",
    "http://c:1, http://a:1, false",
    "http://c:1, https://a:1 http://b:1, false",
    "http://c:1, http://c:1, false"
  })
  void onlyTheFirstHttpUrlOfAClusterWithTlsGetsIt(String typed, String inUse, boolean warns) {
    assertThat(warning(typed, inUse).isPresent()).isEqualTo(warns);
  }

  @Test
  void adviceNamesEachUrlOnceWithHttps() {
    assertThat(warning("http://c:1 https://c:1 http://d:2", "https://a:1").orElseThrow())
        .endsWith("quorate member update ab --peer-urls https://c:1,https://d:2");
  }
}
