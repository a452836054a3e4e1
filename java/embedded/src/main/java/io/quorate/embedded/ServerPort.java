package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import io.quorate.server.Server;
import io.quorate.server.rpc.DirectCall;
import io.quorate.server.rpc.DirectPort;
import java.util.Map;
import java.util.Optional;

/// Lets a client call a node of this JVM directly. This adapter is needed because client and server
/// share no type: each has its libraries relocated to packages of its own.
record ServerPort(DirectPort port) implements InProcessPort {

  /// Returns the in-process port of `server`, or nothing if the node is not listening.
  static Optional<InProcessPort> of(Server server) {
    return server.directPort().map(ServerPort::new);
  }

  @Override
  public boolean isOpen() {
    return port.isOpen();
  }

  @Override
  public InProcessPort.Call open(String method, Map<String, String> metadata, Listener listener) {
    return new ToNode(port.open(method, metadata, new ToClient(listener)));
  }

  private record ToNode(DirectCall call) implements InProcessPort.Call {
    @Override
    public void send(byte[] request) {
      call.send(request);
    }

    @Override
    public void halfClose() {
      call.halfClose();
    }

    @Override
    public void onTaken(int bytes) {
      call.onTaken(bytes);
    }

    @Override
    public void cancel() {
      call.cancel();
    }
  }

  private record ToClient(InProcessPort.Listener listener) implements DirectPort.Listener {
    @Override
    public void onResponse(byte[] response) {
      listener.onResponse(response);
    }

    @Override
    public void onClose(int code, String text, Map<String, String> trailers) {
      listener.onClose(code, text, trailers);
    }
  }
}
