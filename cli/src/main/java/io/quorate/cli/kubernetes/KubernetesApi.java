package io.quorate.cli.kubernetes;

import com.google.gson.JsonParser;
import io.quorate.api.tls.TlsFile;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Calls the Kubernetes API from a pod, with the pod's service account and in its namespace. A
/// client library would add tens of megabytes to the package for these few calls.
final class KubernetesApi implements Rollout.Api, ReleaseState.Api {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final String server;
  private final String namespace;
  private final HttpClient http;

  KubernetesApi() throws IOException, GeneralSecurityException {
    var host = System.getenv("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.isDirectory(ACCOUNT)) {
      throw new UsageException("this command runs only in a pod that has a service account token");
    }
    server =
        "https://%s:%s"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host,
                System.getenv("KUBERNETES_SERVICE_PORT"));
    namespace = Files.readString(ACCOUNT.resolve("namespace")).strip();
    http = HttpClient.newBuilder().sslContext(trustingTheCluster()).build();
  }

  private static SSLContext trustingTheCluster() throws IOException, GeneralSecurityException {
    var authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    for (var each : TlsFile.read(ACCOUNT.resolve("ca.crt")).certificates()) {
      authorities.setCertificateEntry("ca" + authorities.size(), each);
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  @Override
  public Resource workload(String path) throws IOException, InterruptedException {
    return send("GET", "/apis/apps/v1", path, "");
  }

  @Override
  public List<Resource> pods(String selector) throws IOException, InterruptedException {
    var path = "pods?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    return send("GET", "/api/v1", path, "").list("items");
  }

  @Override
  public void deletePod(String name, String uid) throws IOException, InterruptedException {
    send(
        "DELETE", "/api/v1", "pods/" + name, "{\"preconditions\":{\"uid\":\"%s\"}}".formatted(uid));
  }

  @Override
  public Resource get(String path) throws IOException, InterruptedException {
    return send("GET", "/api/v1", path, "");
  }

  @Override
  public void patch(String path, String changes) throws IOException, InterruptedException {
    send("PATCH", "/api/v1", path, changes);
  }

  private Resource send(String method, String group, String path, String body)
      throws IOException, InterruptedException {
    var url = URI.create("%s%s/namespaces/%s/%s".formatted(server, group, namespace, path));
    // the token is read for each call, because Kubernetes renews it
    var token = Files.readString(ACCOUNT.resolve("token")).strip();
    var request =
        HttpRequest.newBuilder(url)
            .method(method, BodyPublishers.ofString(body))
            .header("Authorization", "Bearer " + token)
            .header(
                "Content-Type",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .timeout(TIMEOUT);
    var response = http.send(request.build(), BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new IOException("%s %s: %s".formatted(method, path, response.body().strip()));
    }
    return new Resource(JsonParser.parseString(response.body()));
  }
}
