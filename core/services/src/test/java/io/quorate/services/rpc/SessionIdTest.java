package io.quorate.services.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.services.rpc.SessionId.Sequence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionIdTest {
  @Test
  void textOfAnIdIsParsed() {
    var id = new SessionId(0xfedc_ba98_7654_3210L, 1, 0x2a);
    assertThat(SessionId.parse(" " + id + " ")).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "-", "--", "1", "1-2", "1-2-", "-1-2", "1--2", "1-2-3-4", "1-2-0", "1-2-x"})
  void otherTextIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SessionId.parse(text))
        .withMessageContaining("is not the id of a session");
  }

  @Test
  void numbersFollowTheId() {
    var id = new SessionId(1, 1, 1);
    assertThat(Sequence.parse("1-1-1/8")).isEqualTo(new Sequence(id, 8, 0));
    assertThat(Sequence.parse("1-1-1/8/5")).isEqualTo(new Sequence(id, 8, 5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "8/", "/5", "8/5/3", "8-5", "x", "99999999999999999999"})
  void otherNumbersAreRefused(String numbers) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Sequence.parse("1-1-1/" + numbers))
        .withMessageContaining("such as 2a-1-5/8/7, not \"1-1-1/" + numbers + '"');
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, Long.MAX_VALUE - 128, Long.MAX_VALUE})
  void acknowledgedNumberHasARange(long acknowledged) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Sequence.of(new SessionId(1, 1, 1), acknowledged + 1, acknowledged))
        .withMessage(
            "an acknowledged number must be from 0 to 9223372036854775678, not " + acknowledged);
  }

  @Test
  void idWithoutANumberIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Sequence.parse("1-1-1"))
        .withMessage(
            "quorate-session must be SESSION/NUMBER or SESSION/NUMBER/ACKNOWLEDGED, such as"
                + " 2a-1-5/8/7, not \"1-1-1\"");
  }
}
