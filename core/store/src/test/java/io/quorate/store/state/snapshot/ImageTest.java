package io.quorate.store.state.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.values.ValueLog;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(ImageTest.Form.class)
class ImageTest {
  /// Most values are in files, and each family of the engine is loaded as a sorted file.
  static final StoreLimits SMALL =
      new StoreLimits(4_000, 2_000, 3_000, 5, 2_000, 1 << 20, 2, new ValueLog.Sizes(14, 60, 400));

  private final StoreHarness store = newStore();

  /// The form in which an image holds the data.
  enum Form {
    CHANGES,
    ENTRIES,
    ENGINE_FILES
  }

  private final Form form;

  ImageTest(Form form) {
    this.form = form;
  }

  private static StoreHarness newStore() {
    return new StoreHarness(new HeapEngines(), SMALL);
  }

  private List<Bytes> image(int pieceBytes) {
    return form == Form.CHANGES ? store.image(pieceBytes) : store.imageForReplica(pieceBytes);
  }

  @BeforeEach
  void fill() {
    var nodes =
        List.of(
            new NodeEntry(7, Bytes.of(new byte[16]), "n", List.of("http://a:1"), List.of(), "", 0));
    store.entry(
        form != Form.CHANGES
            ? StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD)
            : List.of(
                Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(nodes)).encode()));
    for (int i = 0; i < 50; i++) {
      store.put("k" + i % 9, "value " + i);
      if (i % 10 == 9) {
        store.delete("k" + i % 9);
      }
    }
    store.compact(30);
    store.hasRoom = form != Form.ENTRIES;
  }

  @Test
  void installedStateIsEqual() throws Exception {
    var other = newStore();
    other.put("what was there", "before");
    other.install(image(200), "2");

    assertThat(other.store.digest()).isEqualTo(store.store.digest());
    assertThat(other.store.revision()).isEqualTo(store.store.revision());
    assertThat(other.store.compacted()).isEqualTo(30);
    assertThat(other.store.directory()).isEqualTo(store.store.directory());
    assertThat(other.all(40)).isEqualTo(store.all(40));
    assertThat(other.store.durableState())
        .isEqualTo(new Durable(new Point(store.index, 1), Bytes.utf8("kept " + store.index)));
    assertThat(other.engines.list()).containsExactly("2");
  }

  @Test
  void imageRecordsThatARestoreIsComplete() throws Exception {
    var restored = newStore();
    var end = new LoadPart.End(new Meta.Revisions(5, -1), false);
    var part = LoadPart.CODEC.encode(new LoadPart(0, List.of(), List.of(), end));
    restored.entry(List.of(Command.of(GroupLoader.LOAD_PART, part).encode()));
    restored.hasRoom = store.hasRoom;

    var other = newStore();
    other.install(form == Form.CHANGES ? restored.image(200) : restored.imageForReplica(200), "2");
    assertThat(other.store.subject(GroupLoader.class).progress().isComplete()).isTrue();
  }

  @Test
  void imageOfANewerFormatIsRefusedWithBothNumbers() {
    var first = image(200).getFirst().toArray();
    first[5] = 4;
    var crc = new CRC32C();
    crc.update(new byte[4]);
    crc.update(first, 4, first.length - 4);
    var bytes = new WireWriter();
    bytes.u32((int) crc.getValue());
    System.arraycopy(bytes.toBytes().toArray(), 0, first, 0, 4);
    assertThatExceptionOfType(MalformedException.class)
        .isThrownBy(() -> newStore().install(List.of(Bytes.of(first)), "2"))
        .withMessage(
            "a snapshot of the store has format 4, and this version of Quorate reads format 1 or 2:"
                + " run the version that wrote it, or a newer one");
  }

  @Test
  void installedStateIsDurableBeforeItsUse() throws Exception {
    var other = newStore();
    var installation = other.store.install("2");
    for (var piece : image(200)) {
      installation.add(piece);
    }
    installation.finish();
    other.crash("2");

    assertThat(other.store.digest()).isEqualTo(store.store.digest());
    other.store.deleteRemains();
    other.settle();
    assertThat(other.engines.list()).containsExactly("2");
  }

  @Test
  void installedStateContinuesEqually() throws Exception {
    var other = newStore();
    other.install(image(1_000), "2");
    for (var each : List.of(store, other)) {
      each.put("k1", "x");
      each.delete("k2", "k5");
      each.compact(40);
      each.settle();
    }

    assertThat(other.store.digest()).isEqualTo(store.store.digest());
    assertThat(other.hash(0)).isEqualTo(store.hash(0));
  }

  @Test
  void imageIsUnaffectedByLaterWrites() {
    store.flush();
    var expected = image(100);
    var images = new ArrayList<Image>();
    if (form == Form.CHANGES) {
      store.store.imageOfChanges(same -> same, images::add);
    } else {
      store.store.image(images::add);
    }
    store.settle();
    store.put("later", "1");
    store.store.flush();
    store.settle();
    var image = images.getFirst();
    assertThat(image.at().applied().index()).isEqualTo(store.index - 1);
    var pieces = new ArrayList<Bytes>();
    for (var piece = image.next(100); piece != null; piece = image.next(100)) {
      pieces.add(piece);
    }
    image.close();
    image.close();

    assertThat(pieces).isEqualTo(expected);
    assertThat(image.next(100)).isNull();
  }

  @Test
  void imageContainsAllEarlierEntries() {
    store.put("before", "1");
    var images = new ArrayList<Image>();
    store.store.image(images::add);
    long asked = store.index;
    store.put("after", "1");
    store.settle();

    assertThat(images.getFirst().at().applied().index()).isGreaterThanOrEqualTo(asked);
  }

  @Test
  void piecesHaveAboutTheRequestedSize() {
    assertThat(image(1)).hasSizeGreaterThan(20);
    for (var piece : image(300)) {
      assertThat(piece.length()).isLessThan(400);
    }
    assertThat(image(1 << 20)).hasSize(1 + store.engines.open("1").folder().list().size());
  }

  private void refuses(List<Bytes> pieces) {
    var other = newStore();
    var installation = other.store.install("2");
    assertThatExceptionOfType(MalformedException.class)
        .isThrownBy(() -> {
          for (var piece : pieces) {
            installation.add(piece);
          }
          installation.finish();
        });
    installation.abandon();
    other.settle();
    assertThat(other.engines.list()).containsExactly("1");
    assertThat(other.put("a", "1").revision()).isEqualTo(2);
  }

  @Test
  void missingRepeatedAndReorderedPiecesAreRefused() {
    var pieces = image(100);
    int last = pieces.size() - 1;

    refuses(List.of());
    refuses(pieces.subList(0, last));
    refuses(pieces.subList(1, pieces.size()));
    for (int i = 0; i < last; i++) {
      var without = new ArrayList<>(pieces);
      without.remove(i);
      refuses(without);
      var swapped = new ArrayList<>(pieces);
      swapped.set(i, pieces.get(i + 1));
      swapped.set(i + 1, pieces.get(i));
      refuses(swapped);
      var twice = new ArrayList<>(pieces);
      twice.add(i, pieces.get(i));
      refuses(twice);
    }
    var longer = new ArrayList<>(pieces);
    longer.add(pieces.get(last));
    refuses(longer);
  }

  @Test
  void everyFlippedBitIsDetected() {
    var pieces = image(1_000);
    for (int piece = 0; piece < pieces.size(); piece++) {
      for (int at = 0; at < pieces.get(piece).length(); at += 7) {
        var damaged = pieces.get(piece).toArray();
        damaged[at] ^= (byte) (1 << at % 8);
        var all = new ArrayList<>(pieces);
        all.set(piece, Bytes.of(damaged));
        refuses(all);
      }
    }
  }

  @Test
  void piecesOfDifferentImagesAreRefused() {
    var first = image(100);
    store.put("one", "more");
    var second = image(100);
    var mixed = new ArrayList<>(first.subList(0, 3));
    mixed.addAll(second.subList(3, second.size()));

    refuses(mixed);
  }

  @Test
  void replacedStateAnswersItsWaitingReads() throws Exception {
    var other = newStore();
    other.put("a", "1");
    var answered = new ArrayList<Outcome>();
    other.store.reads().range(StoreHarness.parsed(StoreHarness.rangeOf("a", "z")), answered::add);
    other.install(image(200), "2");

    assertThat(answered).hasSize(1);
    assertThat(other.engines.list()).containsExactly("2");
  }

  @Test
  void openImageKeepsAReplacedState() throws Exception {
    var other = newStore();
    other.put("a", "1");
    var images = new ArrayList<Image>();
    other.store.image(images::add);
    other.settle();
    other.install(image(200), "2");
    assertThat(other.engines.list()).containsExactly("1", "2");

    assertThat(images.getFirst().next(100)).isNotNull();
    images.getFirst().close();
    other.settle();
    assertThat(other.engines.list()).containsExactly("2");
  }
}
