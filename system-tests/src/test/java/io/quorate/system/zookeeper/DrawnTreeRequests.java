package io.quorate.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;

/// Random requests on a small tree, many of them wrong.
final class DrawnTreeRequests {
  record Drawn(int opCode, List<Record> body) {
    Drawn(int opCode, Record... body) {
      this(opCode, List.of(body));
    }

    @Override
    public String toString() {
      return opCode + " " + body.toString().replace("\n", "");
    }
  }

  private static final List<String> NAMES = List.of("a", "a", "b", "c", "é");
  private static final List<String> ODD_PATHS =
      List.of(
          "/",
          "/zookeeper",
          "/zookeeper/config",
          "/zookeeper/x",
          "/a/",
          "//a",
          "/a//b",
          "/a/.",
          "/a/..",
          "/a/../b",
          "/a/...",
          "a",
          "a/b",
          "/a\0",
          "/a/\u0001",
          "/a/\u0085",
          "/a/\uf8ff",
          "/a/\uf900",
          "/a/😀",
          "/a/ ");
  static final List<String> SECRETS = List.of("ann:1", "bob:2", "ann:3");

  private final Random random;

  /// The last znodes that were created, so that sequential names are used too.
  private final List<String> created = new ArrayList<>();

  DrawnTreeRequests(Random random) {
    this.random = random;
  }

  void onCreated(String path) {
    created.add(path);
    if (created.size() > 30) {
      created.removeFirst();
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private boolean percent(int chance) {
    return random.nextInt(100) < chance;
  }

  private String validPath() {
    return !created.isEmpty() && percent(40)
        ? pick(created)
        : Stream.generate(() -> "/" + pick(NAMES))
            .limit(1 + random.nextInt(3))
            .collect(Collectors.joining());
  }

  private String path() {
    return percent(8) ? pick(ODD_PATHS) : validPath();
  }

  List<String> paths() {
    return Stream.generate(this::validPath).limit(random.nextInt(4)).distinct().toList();
  }

  private byte[] data() {
    return percent(10) ? null : "x".repeat(percent(2) ? 5_000 : random.nextInt(4)).getBytes(UTF_8);
  }

  private int version() {
    return percent(70) ? -1 : random.nextInt(3);
  }

  /// Draws an ACL. Most ACLs keep the znode usable, so that the tree does not become unchangeable.
  private List<ACL> acl() {
    if (percent(75)) {
      return Ids.OPEN_ACL_UNSAFE;
    }
    var entries = new ArrayList<ACL>();
    for (int left = random.nextInt(4); left > 0; left--) {
      entries.add(
          percent(15) && !entries.isEmpty()
              ? entries.getFirst()
              : new ACL(random.nextInt(32), id()));
    }
    if (percent(80)) {
      entries.add(new ACL(Perms.DELETE | (percent(70) ? Perms.ADMIN : 0), Ids.ANYONE_ID_UNSAFE));
    }
    return entries;
  }

  private Id id() {
    return switch (random.nextInt(10)) {
      case 0, 1 -> Ids.ANYONE_ID_UNSAFE;
      case 2, 3, 4 -> new Id("digest", RealZooKeeper.digestOf(pick(SECRETS)));
      case 5 -> Ids.AUTH_IDS;
      case 6, 7 ->
          new Id(
              "ip",
              pick(
                  List.of(
                      "127.0.0.1",
                      "127.0.0.0/8",
                      "127.128.0.0/9",
                      "10.0.0.1",
                      "0.0.0.0/0",
                      "::1")));
      case 8 ->
          new Id("ip", pick(List.of("host", "1.2.3", "1.2.3.256", "127.0.0.1/33", "127.0.0.1/x")));
      default ->
          pick(
              List.of(
                  new Id("world", "all"),
                  new Id("digest", "ann"),
                  new Id("digest", "a:b:c"),
                  new Id("sasl", "ann"),
                  new Id("sasl", "bob"),
                  new Id("sasl", "a@b@c"),
                  new Id("x509", "CN=ann"),
                  new Id("x509", "ann"),
                  new Id("super", "")));
    };
  }

  /// @param modes the number of create modes to draw from. With 8, they include the mode 7, which
  ///   does not exist
  private Drawn create(int modes) {
    var path = percent(30) ? validPath() + "/" + pick(NAMES) : path();
    int mode = percent(55) ? 0 : random.nextInt(modes);
    if (mode == 4) {
      return new Drawn(OpCode.createContainer, new CreateRequest(path, data(), acl(), mode));
    } else if (mode > 4 && (modes < 8 || percent(90))) {
      long ttl = percent(80) ? 86_400_000 : pick(List.of(0L, -1L, 1L << 40, (1L << 40) - 1));
      return new Drawn(OpCode.createTTL, new CreateTTLRequest(path, data(), acl(), mode, ttl));
    }
    return new Drawn(
        percent(50) ? OpCode.create : OpCode.create2, new CreateRequest(path, data(), acl(), mode));
  }

  private Drawn partOfMulti() {
    return switch (random.nextInt(7)) {
      // ZooKeeper cannot even decode a multi with a mode that does not fit its opcode.
      case 0, 1 -> create(7);
      case 2, 3 -> new Drawn(OpCode.delete, new DeleteRequest(path(), version()));
      case 4, 5 -> new Drawn(OpCode.setData, new SetDataRequest(path(), data(), version()));
      default -> new Drawn(OpCode.check, new CheckVersionRequest(path(), version()));
    };
  }

  private Drawn partOfMultiRead() {
    return new Drawn(
        percent(50) ? OpCode.getData : OpCode.getChildren, new GetDataRequest(path(), false));
  }

  private static Drawn multi(int opCode, List<Drawn> parts) {
    var body = new ArrayList<Record>();
    for (var part : parts) {
      body.add(new MultiHeader(part.opCode, false, -1));
      body.addAll(part.body);
    }
    body.add(new MultiHeader(-1, true, -1));
    return new Drawn(opCode, body);
  }

  /// Draws a multi that creates and deletes the same znode. The tree's keys then show no trace of
  /// the deleted znode.
  private Drawn createAndDelete() {
    var path = validPath() + "/t";
    var create =
        new Drawn(OpCode.create2, new CreateRequest(path, data(), acl(), random.nextInt(2)));
    var set = new Drawn(OpCode.setData, new SetDataRequest(path, data(), version()));
    var delete = new Drawn(OpCode.delete, new DeleteRequest(path, -1));
    return multi(
        OpCode.multi, percent(50) ? List.of(create, set, delete) : List.of(create, delete, create));
  }

  Drawn next() {
    int choice = random.nextInt(100);
    if (choice < 18) {
      return create(8);
    } else if (choice < 36) {
      return new Drawn(OpCode.delete, new DeleteRequest(path(), version()));
    } else if (choice < 46) {
      return new Drawn(OpCode.setData, new SetDataRequest(path(), data(), version()));
    } else if (choice < 50) {
      return new Drawn(OpCode.setACL, new SetACLRequest(validPath(), acl(), version()));
    } else if (choice < 58) {
      return percent(25)
          ? createAndDelete()
          : multi(
              OpCode.multi, Stream.generate(this::partOfMulti).limit(random.nextInt(4)).toList());
    } else if (choice < 84) {
      int opCode =
          pick(List.of(OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2));
      return new Drawn(opCode, new GetDataRequest(path(), percent(50)));
    }
    return other();
  }

  private Drawn other() {
    return switch (random.nextInt(12)) {
      case 0, 1 -> new Drawn(OpCode.getACL, new GetACLRequest(path()));
      case 2 -> new Drawn(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path()));
      case 3 ->
          new Drawn(OpCode.getEphemerals, new GetEphemeralsRequest(percent(20) ? "" : path()));
      case 4 ->
          multi(
              OpCode.multiRead,
              Stream.generate(this::partOfMultiRead).limit(1 + random.nextInt(3)).toList());
      case 5, 6 ->
          new Drawn(
              OpCode.addWatch,
              new AddWatchRequest(percent(10) ? "/" : validPath(), random.nextInt(2)));
      case 7, 8, 9 ->
          new Drawn(
              percent(60) ? OpCode.removeWatches : OpCode.checkWatches,
              new CheckWatchesRequest(validPath(), 1 + random.nextInt(5)));
      case 10 ->
          percent(50)
              ? new Drawn(OpCode.whoAmI)
              : new Drawn(OpCode.sync, new SyncRequest(validPath()));
      default ->
          new Drawn(
              OpCode.auth,
              new AuthPacket(0, percent(90) ? "digest" : "ip", pick(SECRETS).getBytes(UTF_8)));
    };
  }
}
