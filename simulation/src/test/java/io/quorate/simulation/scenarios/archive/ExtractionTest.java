package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.replay.Changes;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.write.Archiver;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.workloads.archive.SimulatedBackup;
import io.quorate.simulation.world.SnapshotFiles;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Meta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the choice of a revision, the bump of revisions, and the list of changes.
class ExtractionTest extends ArchiveScenario {
  private String valuesAtRevision(String group, long revision) throws IOException {
    try (var extraction =
        Extraction.atRevision(backup.ports(), backup.catalog(), group, revision)) {
      return values(extraction);
    }
  }

  private List<Changes.Change> changes(String group, KeyRange keys) throws IOException {
    var found = new ArrayList<Changes.Change>();
    Changes.find(
        backup.ports(),
        backup.catalog(),
        new Changes.Query(group, List.of(keys), 0, Long.MAX_VALUE),
        found::add);
    return found;
  }

  @Test
  void revisionMayLieWithinAnEntry() throws Exception {
    start(new Archiver.Settings(HOUR, 2_000, LIMITS));
    var calls = IntStream.range(0, 20).mapToObj(i -> put(0, "b", "k", String.valueOf(i))).toList();
    calls.forEach(this::done);
    write("b", "later");

    assertThat(scenario.store(world.host(0), ZAB).durableState().applied().index()).isLessThan(20);
    for (int i = 0; i < calls.size(); i++) {
      assertThat(valuesAtRevision("b", calls.get(i).response().getHeader().getRevision()))
          .isEqualTo("b=" + i);
    }
    assertThatThrownBy(() -> valuesAtRevision("b", 100))
        .hasMessageContaining("does not have revision 100");
  }

  /// The extraction appends a commit that the archive lacks. The cluster may have given the
  /// revision of that commit to another write.
  @Test
  void commitThatTheExtractionAppendsLiesInTheGap() throws Exception {
    start(ONE_BASE);
    world.run(SECOND / 2);
    backup.stall(group -> group == ZAB); // the archive still gets the prepare, but not its commit
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    world.run(5 * SECOND);

    try (var extraction = backup.extract(backup.latest())) {
      var file = new WireWriter();
      var group =
          extraction.replay().named().stream()
              .filter(each -> each.number() == ZAB)
              .findAny()
              .orElseThrow();
      extraction.write(group, OptionalLong.empty(), chunk -> file.raw(chunk.bytes()));
      var reader = new SnapshotReader();
      SnapshotFiles.read(file.toBytes(), reader);

      assertThat(reader.summary().revisions()).isEqualTo(new Meta.Revisions(2, -1).openGapAfter(1));
    }
  }

  /// After the extracted moment, the group is replaced by one at the clock or far ahead of it.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fileTellsOfLaterRevisionsThatAreAheadOfTheClock(boolean isAhead) throws Exception {
    start(ONE_BASE);
    long early = write("a", "1");
    long later = replaceAt("a", isAhead ? 5_000L << 32 : 1);
    write("a", "2");

    try (var extraction = backup.extract(early)) {
      var file = new WireWriter();
      var group =
          extraction.replay().named().stream().filter(each -> each.name().equals("a")).findAny();
      extraction.write(group.orElseThrow(), OptionalLong.empty(), chunk -> file.raw(chunk.bytes()));
      var reader = new SnapshotReader();
      SnapshotFiles.read(file.toBytes(), reader);

      var moment = new Meta.Revisions(2, -1);
      assertThat(reader.summary().revisions())
          .isEqualTo(isAhead ? moment.openGapAfter(2).withNewest(later + 1) : moment);
    }
  }

  /// Replaces a group by an empty one, and returns its revision.
  private long replaceAt(String group, long highest) {
    var groups = "quorate.v1.Groups/";
    var request = BeginRestoreRequest.newBuilder().setReplace(true);
    request.getGroupBuilder().setName(group);
    var begun =
        done(
            call(
                0,
                groups + "BeginRestore",
                Rpc.Metadata.NONE,
                request.build(),
                BeginRestoreResponse.parser()));
    var end = LoadPart.End.atFloor(new Meta.Revisions(1, -1), highest, begun.getWallMillis());
    var part = LoadPart.CODEC.encode(new LoadPart(0, List.of(), List.of(), end));
    var load =
        ContinueRestoreRequest.newBuilder()
            .setId(begun.getId())
            .setPart(ByteString.copyFrom(part.asByteBuffer()));
    done(
        call(
            0,
            groups + "ContinueRestore",
            Rpc.Metadata.NONE,
            load.build(),
            RestoreResponse.parser()));
    var finish = EndRestoreRequest.newBuilder().setId(begun.getId());
    done(
        call(
            0,
            groups + "FinishRestore",
            Rpc.Metadata.NONE,
            finish.build(),
            RestoreResponse.parser()));
    return end.revisions().newest();
  }

  @Test
  void bumpPassesEachArchivedRevision() throws Exception {
    start(ONE_BASE);
    long early = write("a", "1");
    for (int i = 0; i < 20; i++) {
      done(put(0, "a", "k", "later"));
    }
    write("a", "last");

    try (var extraction = backup.extract(early)) {
      var restored = requireNonNull(SimulatedBackup.restore(extraction, 5).get("a"));
      assertThat(text(restored)).isEqualTo("1");
      assertThat(restored.getHeader().getRevision())
          .isEqualTo(scenario.store(world.host(0), PAXOS).revision() + 5);
    }
  }

  @Test
  void bumpPassesTheRevisionsOfAGroupThatHasEnded() throws Exception {
    start(ONE_BASE);
    long early = write("a", "1");
    done(delete("a"));
    create("a", "raft");
    long last = 0;
    for (int i = 0; i < 20; i++) {
      last = done(put(0, "a", "k", "later")).getHeader().getRevision();
    }
    awaitMark();
    done(delete("a"));
    world.run(15 * SECOND);
    backup.kill();
    start(ONE_BASE);

    try (var extraction = backup.extract(early)) {
      var restored = requireNonNull(SimulatedBackup.restore(extraction, 1).get("a"));
      assertThat(restored.getHeader().getRevision()).isEqualTo(last + 1);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, HOUR})
  void groupsOfOneNameAreToldApart(long baseMillis) throws Exception {
    start(new Archiver.Settings(HOUR, baseMillis, LIMITS));
    List.of("old1", "old2", "old3").forEach(value -> write("a", value));
    done(delete("a"));
    create("a", "raft");
    List.of("new1", "new2").forEach(value -> write("a", value));

    var advised = new ArrayList<String>();
    for (var change : changes("a", KeyRange.ALL)) {
      advised.add(valuesAt(change.groupBefore()));
    }

    assertThat(advised).containsExactly("", "a=old1", "a=old2", "a=old3", "", "a=new1");
    assertThat(valuesOfChoices(() -> valuesAtRevision("a", 2))).containsExactly("a=old1", "a=new1");
    assertThat(valuesAtRevision("a", 4)).isEqualTo("a=old3");
  }

  /// One mark has the last two puts and the deletion, which comes first as an entry of `default`.
  @Test
  void changeJustBeforeTheDeletionOfItsGroupCanBeUndone() throws Exception {
    start(ONE_BASE);
    // The readers pause between their calls, so only some attempts get all that into one mark.
    for (int attempt = 0; attempt < 12; attempt++) {
      write("a", "old");
      List.of("new", "good", "ruined").forEach(value -> done(put(0, "a", "k", value)));
      world.run(attempt * SECOND / 30);
      done(delete("a"));
      create("a", "raft");
    }
    awaitMark();

    var lastPuts =
        changes("a", KeyRange.ALL).stream()
            .filter(each -> each.kind() == Changes.Kind.PUT && each.revision() == 5)
            .toList();

    assertThat(lastPuts).isNotEmpty();
    for (var change : lastPuts) {
      assertThat(valuesAt(change.groupBefore())).isEqualTo("a=good");
    }
  }

  /// The base snapshot has a write that reaches the archive's log only afterwards.
  @Test
  void baseThatIsAheadOfTheLogDoesNotServeEarlierMoments() throws Exception {
    start(ONE_BASE);
    write("b", "good");
    backup.stall(group -> group == ZAB);
    world.run(11 * SECOND);
    write("b", "ruined");
    requestBase();
    backup.stall(_ -> false);
    awaitMark();

    var change = changes("b", KeyRange.ALL).getLast();

    assertThat(valuesAt(change.allBefore())).isEqualTo("b=good");
    assertThat(valuesAt(change.groupBefore())).isEqualTo("b=good");
    assertThat(valuesAt(change.before())).isEqualTo("b=good");
    backup.files.lose(files(FileKind.BASE).getFirst());
    assertThatThrownBy(() -> valuesAt(change.allBefore())).hasMessageContaining("does not have");
  }

  @Test
  void changesLeadToTheMomentBeforeADelete() throws Exception {
    start(ONE_BASE);
    // Writes so many keys that their deletion runs in the background.
    for (int batch = 0; batch < 12; batch++) {
      var puts = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        puts.addSuccess(putOp("key/%s/%s".formatted(batch, i), ""));
      }
      done(call(0, "etcdserverpb.KV/Txn", in("b"), puts.build(), TxnResponse.parser()));
    }
    write("b", "other");
    var all = DeleteRangeRequest.newBuilder().setKey(key("\0")).setRangeEnd(key("\0")).build();
    long revision =
        done(call(0, "etcdserverpb.KV/DeleteRange", in("b"), all, DeleteRangeResponse.parser()))
            .getHeader()
            .getRevision();
    awaitMark();
    done(delete("b"));
    awaitMark();

    var found = changes("b", KeyRange.of(Bytes.utf8("key/"), Bytes.utf8("key0")));

    var deletes = found.stream().filter(each -> each.kind() == Changes.Kind.DELETE).toList();
    assertThat(found).hasSize(2_401);
    assertThat(found.getLast().kind()).isEqualTo(Changes.Kind.GROUP_DELETED);
    assertThat(deletes).hasSize(1_200).allMatch(each -> each.revision() == revision);
    assertThat(valuesAt(deletes.getFirst().before())).contains("b=other");
    assertThat(valuesAt(deletes.getFirst().time())).isEmpty();
    assertThat(valuesAtRevision("b", revision - 1)).contains("b=other");
    assertThatThrownBy(() -> changes("typo", KeyRange.ALL)).hasMessageContaining("no group typo");
  }
}
