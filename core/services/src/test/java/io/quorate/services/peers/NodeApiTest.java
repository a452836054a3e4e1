package io.quorate.services.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the encoding of calls between nodes. The expected bytes are those of version 0.4.0.
class NodeApiTest {
  private static <T> void assertEncoding(Codec<T> codec, T value, Bytes expected)
      throws MalformedException {
    assertThat(codec.encode(value)).isEqualTo(expected);
    assertThat(codec.decode(expected)).isEqualTo(value);
  }

  private static Bytes hex(String digits) {
    return Bytes.of(HexFormat.of().parseHex(digits));
  }

  @Test
  void messagesKeepTheirEncoding() throws MalformedException {
    assertEncoding(
        NodeApi.STEP.request(), new NodeApi.StepRequest(2, new Step.ListOpen()), hex("0000000209"));
    assertEncoding(
        NodeApi.INSPECT.answer(),
        new Step.Inspected(Step.Holds.SOME_LOCKS, 0),
        Bytes.utf8("SOME_LOCKS"));
    assertEncoding(
        NodeApi.INSPECT.answer(),
        new Step.Inspected(Step.Holds.NOTHING, 9),
        hex("0009").concat(Bytes.utf8("NOTHING")));
    assertEncoding(NodeApi.GROUP_STATUS.request(), "orders", Bytes.utf8("orders"));
    assertEncoding(NodeApi.WHO_IS_UP.answer(), List.of(7L), hex("010000000000000007"));
    assertEncoding(
        NodeApi.CUT.request(),
        new Cut.Request(2, Cut.Step.SEND),
        hex("0000000204").concat(Bytes.utf8("SEND")));
    assertEncoding(
        NodeApi.CUT.answer(),
        Cut.Report.LOST,
        hex("04").concat(Bytes.utf8("LOST")).concat(hex("00")));
  }

  @Test
  void unknownWordIsMalformed() {
    assertThatThrownBy(() -> NodeApi.INSPECT.answer().decode(Bytes.utf8("LATER")))
        .isInstanceOf(MalformedException.class);
  }
}
