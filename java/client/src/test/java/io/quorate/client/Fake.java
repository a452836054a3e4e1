package io.quorate.client;

import static io.quorate.test.Patience.PATIENCE;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SessionsGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A fake server with scripted responses, and a client for it.
final class Fake implements AutoCloseable {
  static final int SECONDS = 20;

  /// Refuses an admin session as etcd does. Java's own text for that would look like an old node.
  private static final class NoSessions extends SessionsGrpc.SessionsImplBase {
    @Override
    public void openAdmin(
        OpenAdminSessionRequest request, StreamObserver<OpenSessionResponse> answer) {
      answer.onError(
          Status.UNIMPLEMENTED
              .withDescription("unknown service quorate.v1.Sessions")
              .asException());
    }
  }

  private final Server server;
  final QuorateClient client;

  /// @param before addresses that the client tries first
  Fake(BindableService service, String... before) throws IOException {
    server =
        ServerBuilder.forPort(0).addService(new NoSessions()).addService(service).build().start();
    var addresses = new ArrayList<>(List.of(before));
    addresses.add("127.0.0.1:" + server.getPort());
    client = QuorateClient.connect(addresses).within(PATIENCE);
  }

  @Override
  public void close() {
    client.close();
    server.shutdownNow();
  }
}
