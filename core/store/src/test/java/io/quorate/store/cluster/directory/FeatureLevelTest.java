package io.quorate.store.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.InvariantException;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
  private final StoreHarness store = new StoreHarness();

  private static NodeEntry node(long id) {
    return new NodeEntry(id, Bytes.of(new byte[16]), "", List.of(), List.of(), "", 0);
  }

  private void create(NodeEntry... nodes) {
    apply(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(List.of(nodes)));
  }

  private void publish(long node, long understands) {
    apply(
        DirectoryCommands.PUBLISH,
        Publication.CODEC.encode(new Publication(node, "", List.of(), "", understands)));
  }

  private void raise(long level) {
    var request = new WireWriter();
    request.varint(level);
    apply(DirectoryCommands.RAISE_LEVEL, request.toBytes());
  }

  private void apply(CommandType type, Bytes request) {
    var answer = store.entry(List.of(Command.of(type, request).encode())).getFirst();
    assertThat(answer.failure()).isNull();
  }

  @Test
  void levelRisesOnceEveryNodeSupportsIt() {
    create(node(1), node(2));
    publish(1, 1);
    raise(1);
    assertThat(store.store.featureLevel()).isZero();

    publish(2, 1);
    raise(1);
    assertThat(store.store.featureLevel()).isEqualTo(1);
  }

  @Test
  void levelNeverFalls() {
    create(node(1));
    publish(1, 1);
    raise(1);
    raise(0);
    publish(1, 0);
    assertThat(store.store.featureLevel()).isEqualTo(1);
  }

  @Test
  void nodeEndsIfTheLevelExceedsItsOwn() {
    create(node(1));
    publish(1, FeatureLevel.UNDERSTOOD + 1);
    assertThatThrownBy(() -> raise(FeatureLevel.UNDERSTOOD + 1))
        .isInstanceOf(InvariantException.class)
        .hasMessageContaining("install a newer version");
  }

  @Test
  void levelSurvivesACrashAndIsPartOfImages() throws Exception {
    create(node(1));
    publish(1, 1);
    long before = store.store.digest();
    raise(1);
    assertThat(store.store.digest()).isNotEqualTo(before);
    store.flush();
    store.crash("1");
    assertThat(store.store.featureLevel()).isEqualTo(1);

    var other = new StoreHarness();
    other.install(store.image(100), "2");
    assertThat(other.store.featureLevel()).isEqualTo(1);
    other.crash("2");
    assertThat(other.store.featureLevel()).isEqualTo(1);
  }
}
