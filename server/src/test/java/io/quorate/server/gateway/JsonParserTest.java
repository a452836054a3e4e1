package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the spellings that the parser accepts, and its messages for the others.
class JsonParserTest {
  private static TxnRequest parse(String json) throws Exception {
    var bytes = Bytes.of(json.getBytes(ISO_8859_1));
    return TxnRequest.parseFrom(JsonParser.parse(TxnRequest.getDescriptor(), bytes).toArray());
  }

  private static Compare compare(String fields) throws Exception {
    return parse("{\"compare\":[{" + fields + "}]}").getCompare(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"+/8=", "+/8", "-_8=", "-_8", "+/\\n8=\\r\\n"})
  void allFormsOfBase64AreRead(String text) throws Exception {
    assertThat(compare("\"key\":\"" + text + "\"").getKey()).isEqualTo(ByteString.fromHex("fbff"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"120", "\"120\"", "120.0", "1.2e2", "\"12E+1\""})
  void allFormsOfAnIntegerAreRead(String text) throws Exception {
    assertThat(compare("\"modRevision\":" + text).getModRevision()).isEqualTo(120);
  }

  @Test
  void unknownNamesAndNullAreIgnored() throws Exception {
    assertThat(compare("\"x\":{\"y\":[1]},\"result\":\"NEW\",\"value\":null,\"version\":0"))
        .isEqualTo(Compare.newBuilder().setVersion(0).build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "key":1234                    | $.compare[0].key must be a string in base64
          "key":"not base64"            | $.compare[0].key must be a string in base64
          "version":1.5                 | $.compare[0].version must be a signed integer of 64 bits
          "version":9223372036854775808 | must be a signed integer of 64 bits
          "version":1e999999999         | must be a signed integer of 64 bits
          "range_end":"","rangeEnd":""  | $.compare[0].rangeEnd occurs twice
          "version":1,"lease":1         | only one of [version,
          key:""                        | malformed or too deeply nested JSON at $.compare[0]
          "ÿ":1                         | not UTF-8
          """)
  void errorsNameThePlace(String fields, String message) {
    assertThatThrownBy(() -> compare(fields))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"success\":[{\"request_txn\":", "{\"unknown\":["})
  void deepNestingIsRefused(String level) {
    assertThatThrownBy(() -> parse(level.repeat(100_000)))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("too deeply nested");
  }
}
