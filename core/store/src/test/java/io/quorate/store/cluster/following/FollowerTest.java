package io.quorate.store.cluster.following;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowerTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void imageKeepsTheMoveWithinARevision(boolean isForReplica) throws Exception {
    var harness = new StoreHarness();
    harness.entry(StoreHarness.raiseLevel(FeatureLevel.FOLLOWING.number()));
    var source = new Following.Source(7, List.of("http://etcd:2379"), List.of(), 3);
    var change = new KeyChange(new Version(4, 0, 4, 1, 9), Bytes.utf8("a"), Bytes.utf8("1"));
    harness.entry(
        List.of(
            Command.of(
                    Follower.CHANGE_PHASE,
                    PhaseChange.CODEC.encode(new PhaseChange(0, 1, Phase.COPYING, source, 0)))
                .encode(),
            Command.of(
                    Follower.FEED,
                    FeedPart.CODEC.encode(
                        new FeedPart(
                            1,
                            Position.START,
                            List.of(change),
                            new Position(4, 0),
                            List.of(),
                            0,
                            8)))
                .encode()));
    var copy = new StoreHarness();

    copy.install(isForReplica ? harness.imageForReplica(100) : harness.image(100), "copy");

    assertThat(copy.store.following())
        .isEqualTo(new Following(Phase.COPYING, 1, source, new Position(4, 0), 8, 1));
    assertThat(copy.store.digest()).isEqualTo(harness.store.digest());
    assertThat(copy.put("b", "1").failure()).isEqualTo(Failure.FOLLOWING);
  }
}
