package io.quorate.store.etcd.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Outcome.Settled;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AnswersTest {
  private static Settled answer(long number) {
    return new Settled(new Outcome.Done(number, Bytes.EMPTY), false);
  }

  private static Map<Long, Settled> content(Answers answers) {
    var all = new TreeMap<Long, Settled>();
    answers.forEach((number, answer) -> {
      assertThat(all.isEmpty() || all.lastKey() < number).as("in order").isTrue();
      all.put(number, answer);
    });
    return all;
  }

  @Test
  void ringHoldsWhatAMapWould() {
    var random = new Random(1);
    for (int run = 0; run < 50; run++) {
      long acknowledged = random.nextInt(1_000);
      var answers = new Answers(acknowledged);
      var expected = new TreeMap<Long, Settled>();
      for (int step = 0; step < 200; step++) {
        long number = acknowledged + 1 + random.nextInt(WriteLimits.MAX_UNACKNOWLEDGED);
        if (random.nextInt(10) > 0) {
          assertThat(answers.get(number)).isEqualTo(expected.get(number));
          answers.put(number, answer(number));
          expected.put(number, answer(number));
        } else {
          long upTo = random.nextBoolean() ? number : number + 1_000;
          var removed = new TreeMap<Long, Settled>();
          answers.acknowledge(upTo, removed::put);
          assertThat(removed).isEqualTo(expected.headMap(upTo, true));
          expected.headMap(upTo, true).clear();
          acknowledged = upTo;
          assertThat(answers.acknowledged()).isEqualTo(upTo);
        }
        assertThat(content(answers)).isEqualTo(expected);
      }
    }
  }

  @Test
  void eachAnswerIsFlushedOnce() {
    var answers = new Answers(0);
    var flushed = new TreeMap<Long, Settled>();
    answers.put(1, answer(1));
    answers.put(9, answer(9));
    answers.flush(flushed::put);
    assertThat(flushed).containsOnlyKeys(1L, 9L);

    flushed.clear();
    answers.put(2, answer(2));
    answers.put(30, answer(30)); // the ring grows
    answers.flush(flushed::put);
    assertThat(flushed).containsOnlyKeys(2L, 30L);
    assertThat(answers.isFlushed(9)).isTrue();

    answers.acknowledge(30, (number, answer) -> {});
    answers.put(41, answer(41)); // at the place of 9
    assertThat(answers.isFlushed(41)).isFalse();
  }
}
