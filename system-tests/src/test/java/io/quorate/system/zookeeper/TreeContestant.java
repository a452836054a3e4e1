package io.quorate.system.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import javax.net.SocketFactory;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;

/// The sessions at one of the two systems that [TreeDifferentialIT] compares. It describes replies
/// and events without what may differ: a zxid becomes the number of the request that has made it,
/// and a session's id becomes its number.
final class TreeContestant implements AutoCloseable {
  /// How the session with an index proves who it is.
  interface Credentials {
    Credentials NONE = _ -> SocketFactory.getDefault();

    SocketFactory sockets(int session) throws IOException;

    default void logIn(int session, RawSession connection) throws IOException {}
  }

  private final List<Integer> ports;
  private final Credentials credentials;
  private final List<RawSession> sessions = new ArrayList<>();
  private final Map<Long, Integer> sessionNumbers = new HashMap<>(Map.of(0L, 0));
  private final Map<Long, Integer> requestOf = new HashMap<>(Map.of(0L, 0, -1L, -1));
  private final NavigableMap<Integer, Long> zxidOf = new TreeMap<>(Map.of(0, 0L));

  TreeContestant(List<Integer> ports, int count, Credentials credentials) throws IOException {
    this.credentials = credentials;
    this.ports = ports;
    while (sessions.size() < count) {
      sessions.add(open(sessions.size(), sessions.size()));
    }
  }

  private RawSession open(int index, int choice) throws IOException {
    var session = new RawSession(ports.get(choice % ports.size()), credentials.sockets(index));
    credentials.logIn(index, session);
    sessionNumbers.put(session.id(), sessionNumbers.size());
    return session;
  }

  /// @param number counts all requests
  String call(int session, int number, DrawnTreeRequests.Drawn request) throws IOException {
    var reply = sessions.get(session).call(request.opCode(), request.body().toArray(Record[]::new));
    if (reply.header().getErr() != 0) {
      return "error " + reply.header().getErr();
    }
    if (isWrite(request.opCode())) {
      requestOf.putIfAbsent(reply.header().getZxid(), number);
      zxidOf.put(number, reply.header().getZxid());
    }
    return describe(request.opCode(), reply.body());
  }

  static boolean isWrite(int opCode) {
    return Set.of(
            OpCode.create,
            OpCode.create2,
            OpCode.createContainer,
            OpCode.createTTL,
            OpCode.delete,
            OpCode.setData,
            OpCode.setACL,
            OpCode.multi,
            OpCode.closeSession)
        .contains(opCode);
  }

  /// Closes a session, and opens a new one.
  void replace(int session, int number) throws IOException {
    call(session, number, new DrawnTreeRequests.Drawn(OpCode.closeSession));
    RawSession.awaitClosed(sessions.get(session).socket());
    sessions.set(session, open(session, number));
  }

  /// Continues a session on a new connection, and sets watches as of an earlier request.
  String reconnect(int session, int number, int since, List<List<String>> paths)
      throws IOException {
    var raw = sessions.get(session);
    var old = raw.socket();
    int timeout = raw.connect(ports.get(number % ports.size()));
    RawSession.awaitClosed(old);
    credentials.logIn(session, raw);
    var watches =
        new SetWatches2(
            zxidOf.floorEntry(since).getValue(),
            paths.get(0),
            paths.get(1),
            paths.get(2),
            paths.get(3),
            paths.get(4));
    return timeout
        + " "
        + call(session, number, new DrawnTreeRequests.Drawn(OpCode.setWatches2, watches));
  }

  /// The new events of each session.
  List<List<String>> events() throws IOException {
    for (var session : sessions) {
      session.send(OpCode.sync, RawSession.encode(new SyncRequest("/")));
    }
    var all = new ArrayList<List<String>>();
    for (var session : sessions) {
      session.reply();
      all.add(
          session.events.stream()
              .map(each ->
                  "%s %s at %s".formatted(each.type(), each.path(), requestOf.get(each.zxid())))
              .toList());
      session.events.clear();
    }
    return all;
  }

  private String describe(int opCode, BinaryInputArchive in) throws IOException {
    return switch (opCode) {
      case OpCode.create -> "created " + in.readString("");
      case OpCode.create2, OpCode.createContainer, OpCode.createTTL ->
          "created " + in.readString("") + "\t" + stat(in);
      case OpCode.setData, OpCode.setACL, OpCode.exists -> stat(in);
      case OpCode.getData -> Arrays.toString(in.readBuffer("")) + stat(in);
      case OpCode.getChildren, OpCode.getEphemerals -> names(in);
      case OpCode.getChildren2 -> names(in) + stat(in);
      case OpCode.getACL -> acl(in) + stat(in);
      case OpCode.getAllChildrenNumber, OpCode.addWatch, OpCode.error -> "number " + in.readInt("");
      case OpCode.sync -> in.readString("");
      case OpCode.whoAmI -> sorted(in, () -> in.readString("") + ":" + in.readString(""));
      case OpCode.multi, OpCode.multiRead -> parts(in);
      default -> "done";
    };
  }

  private String parts(BinaryInputArchive in) throws IOException {
    var parts = new ArrayList<String>();
    while (true) {
      var header = new MultiHeader();
      header.deserialize(in, "");
      parts.add(header.getType() + "/" + header.getErr());
      if (header.getDone()) {
        return parts.toString();
      }
      parts.add(describe(header.getType(), in));
    }
  }

  private interface Item {
    String read() throws IOException;
  }

  private static String names(BinaryInputArchive in) throws IOException {
    return sorted(in, () -> in.readString(""));
  }

  private static String sorted(BinaryInputArchive in, Item item) throws IOException {
    var items = new ArrayList<String>();
    for (int left = in.readInt(""); left > 0; left--) {
      items.add(item.read());
    }
    return items.stream().sorted().toList().toString();
  }

  /// The order of the digests that `auth` stands for is not specified.
  private static String acl(BinaryInputArchive in) throws IOException {
    return sorted(in, () -> in.readInt("") + " " + in.readString("") + ":" + in.readString(""));
  }

  private String stat(BinaryInputArchive in) throws IOException {
    var stat = new Stat();
    stat.deserialize(in, "");
    return "zxids %s %s %s, times %s %s, versions %s %s %s, owner %s, %s bytes, %s children"
        .formatted(
            requestOf.get(stat.getCzxid()),
            requestOf.get(stat.getMzxid()),
            requestOf.get(stat.getPzxid()),
            stat.getCtime() > 0,
            stat.getMtime() > 0,
            stat.getVersion(),
            stat.getCversion(),
            stat.getAversion(),
            sessionNumbers.get(stat.getEphemeralOwner()),
            stat.getDataLength(),
            stat.getNumChildren());
  }

  @Override
  public void close() throws IOException {
    for (var session : sessions) {
      session.close();
    }
  }
}
