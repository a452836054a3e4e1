package io.quorate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.Replies;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The limits of a tree, and what it refuses. `TreeDifferentialIT` compares the rest with
/// ZooKeeper.
class TreeStoreTest {
  private static final long SESSION = 7;
  private static final Bytes HASH = Bytes.utf8("hash");

  private final StoreHarness harness = atLevel(FeatureLevel.TREES.number());

  private static StoreHarness atLevel(int level) {
    var harness = new StoreHarness();
    harness.entry(StoreHarness.raiseLevel(level));
    return harness;
  }

  private static StoreHarness.Answer apply(StoreHarness to, TreeCommand command) {
    return to.entry(List.of(command.command().encode())).getFirst();
  }

  private static StoreHarness.Answer open(StoreHarness in) {
    return apply(in, new TreeCommand.Open(SESSION, HASH, 4_000));
  }

  private static Bytes frame(int opCode, Consumer<WireWriter> body) {
    var out = new WireWriter();
    out.u32(1);
    out.u32(opCode);
    body.accept(out);
    return out.toBytes();
  }

  private static Consumer<WireWriter> creation(String path, Acl acl, int mode) {
    return out -> {
      Jute.write(Bytes.utf8(path), out);
      Jute.write(Bytes.utf8("data"), out);
      Acl.CODEC.write(acl, out);
      out.u32(mode);
    };
  }

  private static Bytes create(String path, int mode) {
    return frame(OpCode.CREATE, creation(path, Acl.OPEN, mode));
  }

  private static Bytes multi(int count, Consumer<WireWriter> creation) {
    return frame(
        OpCode.MULTI,
        out -> {
          for (int i = 0; i < count; i++) {
            Replies.beginPart(OpCode.CREATE, out);
            creation.accept(out);
          }
          Replies.endParts(out);
        });
  }

  private static TreeCommand writes(long connection, Bytes frame) throws MalformedException {
    return new TreeCommand.Writes(
        SESSION, connection, 1_000, true, List.of(), List.of(Packet.decode(frame)));
  }

  /// Returns the error of the reply.
  private int write(Bytes frame) throws MalformedException {
    return ByteBuffer.wrap(apply(harness, writes(1, frame)).body().toArray()).getInt(16);
  }

  private Znode stat(String path) throws Exception {
    var found =
        harness.range(StoreHarness.rangeOf(TreeKeys.stat(Bytes.utf8(path)).toUtf8(), "")).range();
    return Znode.CODEC.decode(Bytes.of(found.getKvs(0).getValue().toByteArray()));
  }

  /// Lists the children of `/a`. The result stays empty until the read has ended.
  private List<TreeRead.Result> list(Map<Bytes, ChildList> known) throws MalformedException {
    var request =
        frame(
            OpCode.GET_CHILDREN,
            out -> {
              Jute.write(Bytes.utf8("/a"), out);
              out.bool(false);
            });
    var packets = List.of(Packet.decode(request));
    var results = new ArrayList<TreeRead.Result>();
    harness
        .store
        .reads()
        .query(
            new TreeRead(SESSION, new Access(List.of()), 0, packets, known, 1 << 10, 1 << 20),
            () -> false,
            results::add);
    return results;
  }

  @Test
  void knownListIsAnsweredAtOnceUntilItsChildrenChange() throws Exception {
    open(harness);
    write(create("/a", 0));
    write(create("/a/x", 0));
    var first = list(Map.of());
    assertThat(first).as("a scan waits for a worker").isEmpty();
    harness.settle();
    var scanned = first.getFirst().scanned().getFirst();
    var known = Map.of(scanned.parent(), scanned);
    list(known); // fetches the parent
    harness.settle();

    assertThat(list(known).getFirst().frames()).isEqualTo(first.getFirst().frames());

    write(create("/a/y", 0));
    var afterChange = list(known).getFirst();
    assertThat(afterChange.answered()).isZero();
    assertThat(afterChange.outdated()).isEqualTo(scanned);
  }

  @Test
  void onlyAnUnwrittenGroupOfTheFeatureLevelBecomesATree() {
    var old = atLevel(FeatureLevel.TREES.number() - 1);
    assertThat(open(old).failure()).isEqualTo(Failure.MALFORMED_REQUEST);
    assertThat(old.put("quorate/zookeeper", "mine").failure()).isNull();
    old.entry(
        List.of(
            new Publication(1, "", List.of(), "", FeatureLevel.UNDERSTOOD).command(),
            StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD).getLast()));
    assertThat(old.store.featureLevel()).isEqualTo(FeatureLevel.UNDERSTOOD);
    assertThat(open(old).failure()).isEqualTo(Failure.NOT_A_TREE);
    assertThat(old.put("a", "b").failure()).isNull();

    assertThat(harness.put("quorate/zookeeper", "mine").failure()).isEqualTo(Failure.MARK_OF_TREE);
    assertThat(open(harness).failure()).isNull();
    assertThat(harness.store.kind()).isEqualTo(GroupKind.TREE);
  }

  @Test
  void treeRefusesOtherWritesAlsoAfterARestart() {
    open(harness);
    harness.store.makeDurable(() -> {});
    harness.finish();
    harness.crash("1");

    assertThat(harness.put("/a", "b").failure()).isEqualTo(Failure.WRITE_IN_TREE);
    assertThat(harness.delete("/").failure()).isEqualTo(Failure.WRITE_IN_TREE);
    assertThat(
            harness
                .apply(
                    LeaseCommands.GRANT, LeaseGrantRequest.newBuilder().setID(1).setTTL(9).build())
                .failure())
        .isEqualTo(Failure.WRITE_IN_TREE);
  }

  @Test
  void onlyTheNewestConnectionWrites() throws Exception {
    open(harness);
    assertThat(
            apply(
                    harness,
                    new TreeCommand.Reconnect(SESSION, Bytes.utf8("other"), Bytes.utf8("other")))
                .failure())
        .isEqualTo(Failure.SESSION_ENDED);
    apply(harness, new TreeCommand.Reconnect(SESSION, HASH, HASH));

    assertThat(apply(harness, writes(1, create("/a", 0))).failure())
        .isEqualTo(Failure.SESSION_ENDED);
    assertThat(apply(harness, new TreeCommand.Close(SESSION, 1)).failure())
        .isEqualTo(Failure.SESSION_ENDED);
    assertThat(apply(harness, writes(2, create("/a", 0))).failure()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"sasl, nn/host@REALM", "x509, 'CN=ann,O=Example'"})
  void schemeNeedsItsFeatureLevel(String scheme, String id) throws Exception {
    var identity = new Identity(Bytes.utf8(scheme), Bytes.utf8(id));
    var acl = new Acl(List.of(new Acl.Entry(Acl.ALL, identity)));
    var create = frame(OpCode.CREATE, creation("/a", acl, 0));
    open(harness);
    assertThat(write(create)).isEqualTo(ErrorCode.INVALID_ACL.number());

    raiseTo(FeatureLevel.SASL);
    assertThat(write(create)).isZero();
  }

  private void raiseTo(FeatureLevel wanted) {
    int level = wanted.number();
    harness.entry(
        List.of(
            new Publication(1, "", List.of(), "", level).command(),
            StoreHarness.raiseLevel(level).getLast()));
  }

  private TreeSession reconnect(String password) throws MalformedException {
    var command = new TreeCommand.Reconnect(SESSION, Bytes.utf8(password), Bytes.utf8("secret"));
    return TreeSession.CODEC.decode(apply(harness, command).body());
  }

  @Test
  void sessionOfAnEarlierVersionKeepsAcceptingNumberedPasswords() throws Exception {
    open(harness);
    var released = new WireWriter();
    released.u64(SESSION);
    released.bytes(HASH);
    var command = Command.of(Tree.RECONNECT, released.toBytes()).encode();
    assertThat(harness.entry(List.of(command)).getFirst().failure()).isNull();
    assertThat(reconnect("hash").passwordHash()).isEqualTo(HASH);

    raiseTo(FeatureLevel.SASL);
    assertThat(reconnect("hash").passwordHash()).isEqualTo(Bytes.utf8("secret"));
    assertThat(reconnect("numbered").connection()).isEqualTo(5);

    raiseTo(FeatureLevel.FIXED_PASSWORDS);
    assertThat(reconnect("numbered").connection()).isEqualTo(6);
    assertThat(reconnect("hash").connection()).isEqualTo(7);
  }

  @Test
  void sessionKeepsItsWholePassword() throws Exception {
    raiseTo(FeatureLevel.FIXED_PASSWORDS);
    open(harness);

    assertThat(reconnect("hash").passwordHash()).isEqualTo(HASH);
    var other = new TreeCommand.Reconnect(SESSION, Bytes.utf8("other"), Bytes.utf8("secret"));
    assertThat(apply(harness, other).failure()).isEqualTo(Failure.SESSION_ENDED);
  }

  @Test
  void largestSessionEndsInOneRevision() throws Exception {
    open(harness);
    write(create("/a", 0));
    for (int i = 0; i < TreeSession.MAX_EPHEMERALS / Packet.MAX_PARTS; i++) {
      write(
          multi(
              Packet.MAX_PARTS, creation("/a/n", Acl.OPEN, Operation.Create.EPHEMERAL_SEQUENTIAL)));
    }
    assertThat(stat("/a").children().count()).isEqualTo(TreeSession.MAX_EPHEMERALS);
    assertThat(write(create("/b", Operation.Create.EPHEMERAL)))
        .isEqualTo(ErrorCode.QUOTA_EXCEEDED.number());
    var changes = new ArrayList<TreeChange>();
    harness.store.observe(TreeChange.Observer.class, changes::add);
    long before = harness.store.revision();

    apply(harness, new TreeCommand.Close(SESSION, 1));

    assertThat(harness.store.revision()).isEqualTo(before + 1);
    assertThat(harness.store.disk().hasPendingDeletes()).isFalse();
    assertThat(harness.store.leases().ttls()).isEmpty();
    assertThat(stat("/a").children())
        .isEqualTo(new Znode.Children(before + 1, TreeSession.MAX_EPHEMERALS, 0));
    assertThat(changes).hasSize(2 + 2 * TreeSession.MAX_EPHEMERALS);
    assertThat(((TreeChange.Children) changes.getFirst()).names())
        .hasSize(TreeSession.MAX_EPHEMERALS)
        .doesNotContainValue(true);
  }

  @Test
  void pathsOfEphemeralsAreLimited() throws Exception {
    open(harness);
    var path = "/" + "n".repeat(1_000_000);
    for (int i = 0; i < 4; i++) {
      assertThat(write(create(path + i, Operation.Create.EPHEMERAL))).isZero();
    }
    assertThat(write(create(path, Operation.Create.EPHEMERAL)))
        .isEqualTo(ErrorCode.QUOTA_EXCEEDED.number());
  }

  @Test
  void multisAndAclsAreLimited() throws Exception {
    open(harness);
    assertThat(Packet.decode(multi(Packet.MAX_PARTS + 1, creation("/a", Acl.OPEN, 0))).operation())
        .isEqualTo(new Operation.Refused(ErrorCode.BAD_ARGUMENTS, false));
    var entries =
        IntStream.range(0, 100)
            .mapToObj(i -> new Acl.Entry(Acl.ALL, Identity.ofSecret(Bytes.utf8("u:" + i))))
            .toList();
    assertThat(write(frame(OpCode.CREATE, creation("/a", new Acl(entries), 0))))
        .isEqualTo(ErrorCode.BAD_ARGUMENTS.number());
    assertThat(write(frame(OpCode.CREATE, creation("/a", new Acl(entries.subList(0, 30)), 0))))
        .isZero();
  }

  /// A restored snapshot may hold anything, and no replica may stop because of it.
  @Test
  void forgedKeysGiveAnError() throws Exception {
    var changes = new ArrayList<LoadPart.KeyChange>();
    changes.add(
        new LoadPart.KeyChange(
            new Version(2, 0, 2, 1, 0), GroupKind.TREE_MARK, GroupKind.TREE_MARK_VALUE));
    for (var key : List.of("stat", "/e", "stat//e", "session/0000000000000009")) {
      changes.add(
          new LoadPart.KeyChange(
              new Version(2, changes.size(), 2, 1, key.equals("stat") ? 0 : 9),
              Bytes.utf8(key),
              Bytes.utf8("?")));
    }
    var part =
        new LoadPart(
            0,
            List.of(new LoadPart.Lease(9, 6)),
            changes,
            new LoadPart.End(new Meta.Revisions(2, -1), false));
    harness.entry(List.of(Command.of(GroupLoader.LOAD_PART, LoadPart.CODEC.encode(part)).encode()));
    open(harness);

    assertThat(write(create("/a", 0))).isEqualTo(ErrorCode.DATA_INCONSISTENCY.number());
    assertThat(
            harness
                .apply(LeaseCommands.REVOKE, LeaseRevokeRequest.newBuilder().setID(9).build())
                .failure())
        .isNull();
    assertThat(harness.range(StoreHarness.rangeOf("/e", "")).range().getCount()).isZero();
  }

  /// Only one of the replicas has its keys in memory.
  @Test
  void damagedRequestsAreAnsweredAlikeByAllReplicas() throws Exception {
    var other = atLevel(FeatureLevel.TREES.number());
    open(harness);
    open(other);
    var random = new Random(1);
    var acl =
        new Acl(
            List.of(
                new Acl.Entry(Acl.ALL, Identity.ANYONE),
                new Acl.Entry(1, new Identity(Identity.IP, Bytes.utf8("::1/64")))));
    var intact =
        List.of(
            create("/a", 0),
            create("/a/b", 3),
            multi(2, creation("/a/", acl, 2)),
            frame(OpCode.SET_ALL_WATCHES, out -> out.zeros(28)));
    int written = 0;
    for (int i = 0; i < 5_000; i++) {
      var bytes = intact.get(i % intact.size()).toArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(-2, 110);
      bytes[7] = i % 3 == 0 ? (byte) random.nextInt(23) : bytes[7];
      var packet = Packet.decode(Bytes.of(bytes));
      if (packet.operation() instanceof Operation.Write) {
        other.store.flush();
        other.settle();
        assertThat(apply(other, writes(1, packet.frame())))
            .isEqualTo(apply(harness, writes(1, packet.frame())));
        written++;
      } else if (packet.operation() instanceof Operation.Read) {
        var results = new ArrayList<TreeRead.Result>();
        harness
            .store
            .reads()
            .query(
                new TreeRead(
                    SESSION, new Access(List.of()), 0, List.of(packet), Map.of(), 1 << 10, 1 << 20),
                () -> false,
                results::add);
        harness.settle();
        assertThat(Frames.split(results.getFirst().frames())).isNotEmpty();
      }
    }
    assertThat(written).isGreaterThan(1_000);
    assertThat(other.store.digest()).isEqualTo(harness.store.digest());
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/9, 10.127.0.1, true",
    "10.0.0.0/9, 10.128.0.1, false",
    "2001:db8::/32, 2001:db8:0:0:0:0:0:1, true",
    "2001:db8::/33, 2001:db8:8000:0:0:0:0:1, false",
    "::/0, 10.0.0.1, false"
  })
  void addressesMatchByTheirLeadingBits(String range, String address, boolean matches) {
    var acl =
        new Acl(List.of(new Acl.Entry(Acl.READ, new Identity(Identity.IP, Bytes.utf8(range)))));
    var access = new Access(List.of(new Identity(Identity.IP, Bytes.utf8(address))));

    assertThat(access.allows(acl, Acl.READ)).isEqualTo(matches);
  }
}
