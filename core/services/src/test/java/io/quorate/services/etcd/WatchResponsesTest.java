package io.quorate.services.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchResponsesTest {
  private static final List<Event> EVENTS =
      IntStream.range(0, 100)
          .mapToObj(i -> KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key " + i)))
          .map(keyValue -> Event.newBuilder().setKv(keyValue).build())
          .toList();

  /// The first half of the events, each encoded on its own.
  private final List<Bytes> encoded =
      EVENTS.subList(0, 50).stream().map(event -> Bytes.of(event.toByteArray())).toList();

  /// The second half of the events, encoded in chunks of five.
  private final List<Bytes> packed =
      IntStream.range(10, 20)
          .mapToObj(i -> WatchResponse.newBuilder().addAllEvents(EVENTS.subList(5 * i, 5 * i + 5)))
          .map(chunk -> Bytes.of(chunk.build().toByteArray()))
          .toList();

  @Test
  void packedEventsFollowTheOthers() throws Exception {
    var response = WatchResponses.events(Bytes.EMPTY, 7, encoded, packed, false);
    assertThat(WatchResponse.parseFrom(response.asByteBuffer()))
        .isEqualTo(WatchResponse.newBuilder().setWatchId(7).addAllEvents(EVENTS).build());
  }

  @Test
  void fragmentsHaveAllEventsWithinTheirSize_etcd135() throws Exception {
    var sent = new ArrayList<Bytes>();
    WatchResponses.fragments(Bytes.EMPTY, 7, encoded, packed, 300, sent::add);
    var events = new ArrayList<Event>();
    for (var fragment : sent) {
      assertThat(fragment.length()).isLessThan(300);
      var response = WatchResponse.parseFrom(fragment.asByteBuffer());
      events.addAll(response.getEventsList());
      assertThat(response.getFragment()).isEqualTo(events.size() < EVENTS.size());
    }
    assertThat(events).isEqualTo(EVENTS);
  }
}
