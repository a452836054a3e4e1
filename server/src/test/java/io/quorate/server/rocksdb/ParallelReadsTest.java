package io.quorate.server.rocksdb;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Folder.Extent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParallelReadsTest {
  private static final List<Extent> EXTENTS =
      IntStream.range(0, 100).mapToObj(i -> new Extent("file" + i, 0, 1, Bytes.EMPTY)).toList();

  private final AtomicLong clock = new AtomicLong();
  private final ParallelReads slowDisk = new ParallelReads(() -> clock.addAndGet(1_000_000));

  @Test
  void cachedExtentsAreReadByTheCaller() {
    var caller = Thread.currentThread().getName();
    var read =
        new ParallelReads(() -> 0)
            .readAll(EXTENTS, _ -> Bytes.utf8(Thread.currentThread().getName()));
    assertThat(read).hasSize(100).containsOnly(Bytes.utf8(caller));
  }

  @Test
  void slowReadsOverlapAndKeepTheirOrder() {
    var fourthBegun = new CompletableFuture<Boolean>().orTimeout(PATIENCE_SECONDS, SECONDS);
    var read =
        slowDisk.readAll(
            EXTENTS,
            extent -> {
              if (extent.name().equals("file2")) {
                fourthBegun.join();
              } else if (extent.name().equals("file3")) {
                fourthBegun.complete(true);
              }
              return Bytes.utf8(extent.name());
            });
    assertThat(read).isEqualTo(EXTENTS.stream().map(each -> Bytes.utf8(each.name())).toList());
  }

  @Test
  void failureOfAnyThreadReachesTheCaller() {
    var damage = EngineException.damage("file50 is missing");
    assertThatThrownBy(() ->
            slowDisk.readAll(
                EXTENTS,
                extent -> {
                  if (extent.name().equals("file50")) {
                    throw damage;
                  }
                  return Bytes.EMPTY;
                }))
        .isSameAs(damage);
  }
}
