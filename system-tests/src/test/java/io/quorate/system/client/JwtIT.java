package io.quorate.system.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logins at a node that signs its tokens.
class JwtIT {
  @TempDir Path folder;

  @Test
  void clientsLogInAndRenewOutdatedTokens() throws Exception {
    var secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
    try (var cluster =
            Cluster.of(
                    1,
                    "jwt",
                    "--bcrypt-cost=4",
                    "--auth-token=jwt,sign-method=HS256,priv-key=" + secret)
                .startAll();
        var root =
            QuorateClient.builder().endpoints(cluster.endpoint(1)).user("root", "pw").build();
        var http = HttpClient.newHttpClient()) {
      root.auth().addUser("root", "pw");
      root.auth().grantRole("root", "root");
      root.auth().enable();
      root.put("key", "1");
      var get =
          EtcdTools.etcdctl(
              cluster.endpoint(1), "--user=root:pw", "get", "key", "--print-value-only");
      assertThat(Cluster.run(get).success()).isEqualTo("1");

      var url = "http://" + cluster.endpoint(1) + "/v3/";
      var login = post(http, url + "auth/authenticate", "", "{'name':'root','password':'pw'}");
      var token = login.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
      assertThat(token).matches("[\\w-]+\\.[\\w-]+\\.[\\w-]+");
      assertThat(post(http, url + "kv/range", token, "{'key':'a2V5'}")).contains("kvs");

      root.auth().addRole("app");
      assertThat(post(http, url + "kv/range", token, "{'key':'a2V5'}"))
          .contains("revision of auth store is old");
      assertThat(root.put("key", "2").revision()).isEqualTo(3);
      var misspelled = "{'name':'app','perm':{'key':'a2V5','permType':'write'}}";
      assertThat(post(http, url + "auth/role/grant", token, misspelled))
          .contains("must be READ, WRITE or READWRITE");
      assertThat(post(http, url + "auth/user/list", token, "{}"))
          .as("calls without keys accept it")
          .contains("root");
    }
  }

  /// @param json with single quotes
  private static String post(HttpClient http, String url, String token, String json)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Authorization", token)
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'), UTF_8));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }
}
