package io.quorate.services.forwarding;

import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the forwarding and the serving node send each other about one call.
sealed interface Message {
  // The messages below go from the forwarding node to the serving node.

  /// Begins a forwarded call at the serving node.
  ///
  /// @param group the number of the group whose replica the call needs
  /// @param request the request of a unary method; empty for a stream
  record Open(String method, int group, Rpc.Metadata metadata, Bytes request) implements Message {}

  /// The time after which the client cancels a call. This message precedes the call's [Open].
  record Timeout(long nanos) implements Message {}

  /// One of the client's requests in a stream. Each is sent only after the serving node has sent a
  /// [Next].
  record Request(Bytes bytes) implements Message {}

  /// The client sends no more requests.
  record EndOfRequests() implements Message {}

  /// Grants the serving node credit to send this many more bytes of responses.
  record Taken(long bytes) implements Message {}

  // The messages below go from the serving node to the forwarding node.

  /// Says that the called node lacks a replica of the group, and has done nothing. The forwarding
  /// node then tries another node, as it also does if the first answer is an [End] with `NO_LEADER`
  /// or `OUT_OF_SERVICE`.
  record NoReplica() implements Message {}

  /// Allows the forwarding node to send one more request of a stream.
  record Next() implements Message {}

  /// A response of a stream.
  record Response(Bytes bytes) implements Message {
    /// Encodes the part of a [Response] message that precedes the bytes of the response.
    static Bytes prefix(int responseBytes) {
      var out = new WireWriter();
      out.u8(7);
      out.varint(responseBytes);
      return out.toBytes();
    }
  }

  /// Says that responses of this total size wait at the serving node for credit, which a [Taken]
  /// grants.
  record Waiting(long bytes) implements Message {}

  /// Names the node that leads the group, for the next call.
  record Leader(long node) implements Message {}

  /// Ends a call.
  ///
  /// @param status with the code `OK` for success
  /// @param response the response of a unary method; otherwise empty
  record End(RpcError status, SortedMap<String, String> metadata, Bytes response)
      implements Message {
    /// Encodes the part of an [End] message that precedes the bytes of its response.
    static Bytes prefix(RpcError status, SortedMap<String, String> metadata, int responseBytes) {
      var out = new WireWriter();
      out.u8(8);
      out.u8(status.code().number());
      out.string(status.text());
      var reason = status.reason();
      out.varint(metadata.size() + (reason == null ? 0 : 1));
      if (reason != null) {
        // The reason of a failure is encoded as one more entry of the metadata.
        out.string(Headers.ERROR);
        out.string(reason.name());
      }
      metadata.forEach((key, value) -> {
        out.string(key);
        out.string(value);
      });
      out.varint(responseBytes);
      return out.toBytes();
    }
  }

  Codec<Message> CODEC = Codec.of(Message::write, Message::read);

  default Bytes encode() {
    return CODEC.encode(this);
  }

  private static void write(Message message, WireWriter out) {
    switch (message) {
      case Open(var method, int group, var metadata, var request) -> {
        out.u8(1);
        out.string(method);
        out.u32(group);
        MetadataCodec.CODEC.write(metadata, out);
        out.bytes(request);
      }
      case Request(var bytes) -> {
        out.u8(2);
        out.bytes(bytes);
      }
      case EndOfRequests _ -> out.u8(3);
      case Taken(long bytes) -> {
        out.u8(4);
        out.varint(bytes);
      }
      case NoReplica _ -> out.u8(5);
      case Next _ -> out.u8(6);
      case Response(var bytes) -> {
        out.raw(Response.prefix(bytes.length()));
        out.raw(bytes);
      }
      case End(var status, var metadata, var response) -> {
        out.raw(End.prefix(status, metadata, response.length()));
        out.raw(response);
      }
      case Waiting(long bytes) -> {
        out.u8(9);
        out.varint(bytes);
      }
      case Leader(long node) -> {
        out.u8(10);
        out.u64(node);
      }
      case Timeout(long nanos) -> {
        out.u8(11);
        out.varint(nanos);
      }
    }
  }

  private static Message read(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Open(in.string(), in.u32(), MetadataCodec.CODEC.read(in), in.bytes());
      case 2 -> new Request(in.bytes());
      case 3 -> new EndOfRequests();
      case 4 -> new Taken(in.count());
      case 5 -> new NoReplica();
      case 6 -> new Next();
      case 7 -> new Response(in.bytes());
      case 8 -> readEnd(in);
      case 9 -> new Waiting(in.count());
      case 10 -> new Leader(in.u64());
      case 11 -> new Timeout(in.count());
      default -> throw new MalformedException("unknown message of a forwarded call: " + kind);
    };
  }

  private static End readEnd(WireReader in) throws MalformedException {
    var code = Code.of(in.u8());
    var text = in.string();
    var pairs = new TreeMap<String, String>();
    for (int left = in.size(2); left > 0; left--) {
      pairs.put(in.string(), in.string());
    }
    var reason = code == Code.OK ? null : Failure.of(pairs.remove(Headers.ERROR), text);
    return new End(new RpcError(code, text, reason), pairs, in.bytes());
  }
}
