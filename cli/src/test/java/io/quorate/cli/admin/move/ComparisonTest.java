package io.quorate.cli.admin.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private static KeyValue.Builder key(String key) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setCreateRevision(2)
        .setModRevision(3)
        .setVersion(2);
  }

  private static KeyScan scan(KeyValue.Builder... keys) {
    return new KeyScan(
        request -> {
          var rest =
              Stream.of(keys)
                  .map(KeyValue.Builder::build)
                  .filter(kv ->
                      kv.getKey().toStringUtf8().compareTo(request.getKey().toStringUtf8()) >= 0)
                  .toList();
          return RangeResponse.newBuilder()
              .addAllKvs(rest.stream().limit(request.getLimit()).toList())
              .setCount(rest.size())
              .setMore(rest.size() > request.getLimit())
              .build();
        },
        3,
        false);
  }

  private static String against(KeyValue.Builder... ofQuorate) {
    return Comparison.at(3, scan(key("a"), key("c")), scan(ofQuorate), new Notes(_ -> {}))
        .describe();
  }

  @Test
  void firstDifferenceIsNamedWithoutValues() {
    assertThat(against(key("a"), key("c"))).endsWith("equal at revision 3, with 2 keys");
    assertThat(against(key("c"))).endsWith("only etcd has the key a");
    assertThat(against(key("a"))).endsWith("only etcd has the key c");
    assertThat(against(key("a"), key("b"))).endsWith("only Quorate has the key b");
    assertThat(against(key("a"), key("c"), key("d"))).endsWith("only Quorate has the key d");
    assertThat(against(key("a"), key("c").setLease(16)))
        .contains("the key c has version 2", "10 in Quorate");
    assertThat(against(key("a").setValue(ByteString.copyFromUtf8("secret"))))
        .endsWith("the key a has different values");
  }
}
