package io.quorate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void fieldsKeepTheirOrderAndTypes() {
    assertThat(Json.object("z", "1", "y", Long.MAX_VALUE, "x", true, "w", Json.object("v", 2)))
        .hasToString("{\"z\":\"1\",\"y\":9223372036854775807,\"x\":true,\"w\":{\"v\":2}}");
  }
}
