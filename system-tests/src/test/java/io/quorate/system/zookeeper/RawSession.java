package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/// A session that sends any request, with ZooKeeper's own encoder. ZooKeeper's client would refuse
/// many of them.
final class RawSession implements AutoCloseable {
  record Reply(ReplyHeader header, BinaryInputArchive body) {}

  record Event(long zxid, int type, String path) {}

  /// The events that have arrived.
  final List<Event> events = new ArrayList<>();

  private final SocketFactory sockets;
  private Socket socket;
  private DataInputStream in;
  private ConnectResponse granted;
  private int xid;

  RawSession(int port) throws IOException {
    this(port, SocketFactory.getDefault());
  }

  RawSession(int port, SocketFactory sockets) throws IOException {
    this(port, sockets, 40_000);
  }

  RawSession(int port, SocketFactory sockets, int timeoutMillis) throws IOException {
    this.granted = new ConnectResponse(0, timeoutMillis, 0, new byte[16], false);
    this.sockets = sockets;
    connect(port);
  }

  /// Continues the session on a new connection. The old one stays open.
  ///
  /// @return the timeout, which is 0 if the session has expired
  int connect(int port) throws IOException {
    socket = sockets.createSocket("127.0.0.1", port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    write(encode(new ConnectRequest(0, 0, granted.getTimeOut(), id(), granted.getPasswd(), false)));
    granted = new ConnectResponse();
    granted.deserialize(frame(), "");
    return granted.getTimeOut();
  }

  /// Runs an exchange of SASL.
  ///
  /// @param damage changes each token
  /// @return the error of the last reply
  int logIn(SaslClient client, UnaryOperator<byte[]> damage) throws IOException {
    var token = client.hasInitialResponse() ? client.evaluateChallenge(new byte[0]) : new byte[0];
    while (true) {
      var reply = call(OpCode.sasl, new GetSASLRequest(damage.apply(token)));
      var challenge = reply.body.readBuffer("");
      if (challenge == null) {
        return reply.header.getErr();
      }
      token = client.evaluateChallenge(challenge);
      if (token == null) {
        return reply.header.getErr();
      }
    }
  }

  /// Logs in with DIGEST-MD5, and returns the error.
  int logIn(String user, String password) throws IOException {
    CallbackHandler answers =
        questions -> {
          for (var question : questions) {
            switch (question) {
              case NameCallback name -> name.setName(user);
              case PasswordCallback secret -> secret.setPassword(password.toCharArray());
              case RealmCallback realm -> realm.setText(realm.getDefaultText());
              default -> {}
            }
          }
        };
    return logIn(
        Sasl.createSaslClient(
            new String[] {"DIGEST-MD5"}, null, "zookeeper", "zk-sasl-md5", null, answers),
        token -> token);
  }

  /// The identities of the connection, without its address.
  List<String> identities() throws IOException {
    var reply = new WhoAmIResponse();
    reply.deserialize(call(OpCode.whoAmI).body, "");
    return reply.getClientInfo().stream()
        .filter(each -> !each.getAuthScheme().equals("ip"))
        .map(each -> each.getAuthScheme() + ":" + each.getUser())
        .toList();
  }

  long id() {
    return granted.getSessionId();
  }

  Socket socket() {
    return socket;
  }

  void forgePassword() {
    granted.getPasswd()[0] ^= 1;
  }

  static byte[] encode(Record... records) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (var each : records) {
      each.serialize(BinaryOutputArchive.getArchive(bytes), "");
    }
    return bytes.toByteArray();
  }

  /// Sends a frame with this content.
  void write(byte[] content) throws IOException {
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(4 + content.length).putInt(content.length).put(content).array());
  }

  void send(int opCode, byte[] body) throws IOException {
    write(ByteBuffer.allocate(8 + body.length).putInt(++xid).putInt(opCode).put(body).array());
  }

  Reply call(int opCode, Record... body) throws IOException {
    send(opCode, encode(body));
    return reply();
  }

  private BinaryInputArchive frame() throws IOException {
    return BinaryInputArchive.getArchive(new ByteArrayInputStream(in.readNBytes(in.readInt())));
  }

  /// The next frame that is no event.
  Reply reply() throws IOException {
    while (true) {
      var body = frame();
      var header = new ReplyHeader();
      header.deserialize(body, "");
      if (header.getXid() != -1) {
        return new Reply(header, body);
      }
      var event = new WatcherEvent();
      event.deserialize(body, "");
      events.add(new Event(header.getZxid(), event.getType(), event.getPath()));
    }
  }

  /// Reads until the server closes the connection.
  static void awaitClosed(Socket socket) throws IOException {
    try (socket) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException e) {
      // The server has closed it with unread input.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
