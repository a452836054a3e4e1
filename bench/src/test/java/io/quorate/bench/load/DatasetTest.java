package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.TxnResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

class DatasetTest {
  @Test
  void aPassWritesEachKeyOnce() {
    var data = new Dataset(1_000, 100);
    var written = Stream.generate(() -> data.put().request().getKey().toStringUtf8()).limit(1_000);
    assertThat(written.sorted().toList())
        .isEqualTo(IntStream.range(0, 1_000).mapToObj(i -> Dataset.key(i).toStringUtf8()).toList());
  }

  @Test
  void anUpdateComparesTheRevisionOfTheCreation() {
    var data = new Dataset(1, 100);
    var creation = data.swap();
    assertThat(creation.request().getCompare(0).getModRevision()).isZero();
    var header = ResponseHeader.newBuilder().setRevision(7);
    creation.check().accept(TxnResponse.newBuilder().setSucceeded(true).setHeader(header).build());
    assertThat(data.swap().request().getCompare(0).getModRevision()).isEqualTo(7);
  }

  @Test
  void anUpdateCanFollowATransactionOfPuts() {
    var data = new Dataset(2, 100);
    var header = ResponseHeader.newBuilder().setRevision(7);
    data.putMany(2).check().accept(TxnResponse.newBuilder().setHeader(header).build());
    assertThat(data.swap().request().getCompare(0).getModRevision()).isEqualTo(7);
  }

  @Test
  void wrongAnswersAreRefused() {
    var data = new Dataset(1, 100);
    assertThatThrownBy(() -> data.swap().check().accept(TxnResponse.getDefaultInstance()))
        .hasMessageContaining("the comparison failed");
    assertThatThrownBy(() -> data.get().check().accept(RangeResponse.getDefaultInstance()))
        .hasMessageContaining("expected 1, got 0");
  }

  @Test
  void valuesCompressLikeText() throws IOException {
    var values = new JsonText(3_000);
    var compressed = new ByteArrayOutputStream();
    try (var out = new DeflaterOutputStream(compressed)) {
      for (int i = 0; i < 100; i++) {
        var value = values.next();
        assertThat(value.toStringUtf8()).hasSize(3_000).startsWith("{\"").endsWith("}");
        value.writeTo(out);
      }
    }
    assertThat(300_000.0 / compressed.size()).isBetween(3.0, 5.0);
  }
}
