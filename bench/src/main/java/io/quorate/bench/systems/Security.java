package io.quorate.bench.systems;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.connection.Headers;
import io.quorate.server.tls.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Mutual TLS for clients and peers, and a user who may use the keys of `ManyKeys`. Quorate and
/// etcd get the same flags and calls.
public final class Security {
  private static final String ROOT = "root";
  private static final String USER = "bench";
  private static final String PASSWORD = "secret";
  private static final String NODE = "node";

  /// The name of the client certificate. No user has this name, so each call needs the token.
  private static final String CLIENT = "client";

  private final CertificateDirectory certificates;

  /// Creates the certificates for the nodes and the client.
  ///
  /// @param directory the directory that gets the new certificates
  Security(Path directory) throws IOException {
    certificates = CertificateDirectory.open(directory);
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode(NODE, List.of("127.0.0.1"), end);
    certificates.addClient(CLIENT, end);
  }

  /// The flags of a node with TLS.
  List<String> flags(List<String> plain) {
    var flags = new ArrayList<>(plain);
    flags.replaceAll(flag -> flag.replace("http://", "https://"));
    for (var side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + certificates.certificate(NODE));
      flags.add(side + "key-file=" + certificates.key(NODE));
      flags.add(side + "trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA));
      flags.add(side + "client-cert-auth");
    }
    return flags;
  }

  ChannelCredentials credentials() throws IOException {
    return TlsChannelCredentials.newBuilder()
        .trustManager(certificates.certificate(CertificateDirectory.CA).toFile())
        .keyManager(certificates.certificate(CLIENT).toFile(), certificates.key(CLIENT).toFile())
        .build();
  }

  /// Adds the users, enables authentication, and logs in.
  ///
  /// @return the channel with the user's token
  public static Channel logIn(Channel channel) {
    var auth = AuthGrpc.newBlockingStub(channel);
    for (var name : List.of(ROOT, USER)) {
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    var keys =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFromUtf8("key/"))
            .setRangeEnd(ByteString.copyFromUtf8("key0"));
    auth.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder().setName(USER).setPerm(keys).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    var login = AuthenticateRequest.newBuilder().setName(USER).setPassword(PASSWORD).build();
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of(Headers.TOKEN, Metadata.ASCII_STRING_MARSHALLER),
        auth.authenticate(login).getToken());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
