package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tokens of another service, logouts and wrong passwords on real nodes.
class LoginsIT {
  private static final String KEY = "a key that only the nodes and the service have";
  private static final String INVALID = "invalid auth token";

  @TempDir Path folder;

  private static String signedElsewhere(String audience, String id) throws Exception {
    var claims =
        new JWTClaimsSet.Builder()
            .subject("root")
            .issuer("https://sso.example.com")
            .audience(audience)
            .jwtID(id)
            .claim("exp", Instant.now().getEpochSecond() + 3_600);
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
    token.sign(new MACSigner(KEY));
    return token.serialize();
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private static HttpRequest.Builder at(Cluster cluster, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(1) + path));
  }

  private static String logIn(Cluster cluster, String password) throws Exception {
    var body = "{\"name\": \"root\", \"password\": \"%s\"}".formatted(password);
    var answer =
        send(at(cluster, "/v3/auth/authenticate").POST(HttpRequest.BodyPublishers.ofString(body)));
    var token = JsonParser.parseString(answer).getAsJsonObject().get("token");
    return token == null ? answer : token.getAsString();
  }

  private Cluster.Ran logOut(Cluster cluster, String token) throws Exception {
    var input = Files.writeString(folder.resolve("token"), token + "\n");
    var command = Cluster.quorate("auth", "logout", "--endpoints=" + cluster.endpoint(1));
    return Cluster.run(new ProcessBuilder(command).redirectInput(input.toFile()));
  }

  private static void put(Cluster cluster, int node, String token) {
    try (var client =
        QuorateClient.builder().endpoints(cluster.endpoint(node)).token(token).build()) {
      client.put("key", "value");
    }
  }

  @Test
  void signedTokenLastsUntilItsLogout() throws Exception {
    var flag =
        "--auth-token=jwt,sign-method=HS256,priv-key=%s,issuer=https://sso.example.com,audience=store,user-claim=sub"
            .formatted(Files.writeString(folder.resolve("key"), KEY));
    try (var cluster = Cluster.of(2, "signed-logins", flag, "--bcrypt-cost=4").startAll()) {
      Homes.create(cluster);
      var staying = signedElsewhere("store", "1");
      var foreign = signedElsewhere("mail", "2");
      assertThatThrownBy(() -> put(cluster, 1, foreign)).hasMessageContaining(INVALID);

      cluster.command("user", "add", "bob:secret", "--user=root:" + Homes.PASSWORD).success();
      var leaving = List.of(signedElsewhere("store", "3"), logIn(cluster, Homes.PASSWORD));
      for (var token : leaving) {
        put(cluster, 2, token);
        assertThat(logOut(cluster, token).success()).contains("has ended");
        assertThatThrownBy(() -> put(cluster, 2, token)).hasMessageContaining(INVALID);
      }
      assertThat(logOut(cluster, leaving.getFirst()).err()).contains(INVALID);
      assertThat(logOut(cluster, "").exit()).isEqualTo(2);

      cluster.terminate(2);
      cluster.start(2);
      cluster.awaitReady(2);
      put(cluster, 2, staying);
      assertThatThrownBy(() -> put(cluster, 2, leaving.getFirst())).hasMessageContaining(INVALID);

      for (int i = 0; i < 6; i++) {
        assertThat(logIn(cluster, "guess")).contains("authentication failed");
      }
      cluster.awaitLog(1, "6 logins in a row");
      assertThat(send(at(cluster, "/metrics")))
          .containsPattern("\nquorate_failed_logins_total 6\\b");
      put(cluster, 1, logIn(cluster, Homes.PASSWORD));
    }
  }
}
