package io.quorate.cli.kubernetes;

import com.google.gson.Gson;
import io.quorate.server.tls.Issuer;
import io.quorate.server.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Writes the state that a Helm release must keep outside its volumes. The chart's templates cannot
/// do that, because a tool such as Argo CD renders them anew for each sync, without reading the
/// installed release.
final class ReleaseState {
  /// The calls of the Kubernetes API that read and write a release's state. A path names a
  /// resource, such as `secrets/quorate`.
  interface Api {
    Resource get(String path) throws IOException, InterruptedException;

    /// Changes the resource at `path`.
    ///
    /// @param changes a JSON merge patch
    void patch(String path, String changes) throws IOException, InterruptedException;
  }

  /// The validity of the peers' certificate. It is this long because no job renews the certificate,
  /// and its expiry would split the cluster at the next restart.
  private static final Duration LIFE = Duration.ofDays(36_500);

  private final Api api;

  ReleaseState(Api api) {
    this.api = api;
  }

  /// Fills a secret with a certificate for a host, unless it has one. The key of its CA is not
  /// kept, so that CA never signs another certificate.
  void certify(String secret, String host) throws IOException, InterruptedException {
    var path = "secrets/" + secret;
    var found = api.get(path);
    var encodedHost = Base64.getEncoder().encodeToString(host.getBytes(StandardCharsets.UTF_8));
    if (found.text("data.host").equals(encodedHost)) {
      return;
    }
    var end = Instant.now().plus(LIFE);
    var issuer = Issuer.create("Quorate peer CA", end);
    var peer = issuer.node("peer", List.of(host), end);
    var files =
        Map.of(
            "host", host,
            "ca.crt", PemFiles.chainOf(issuer.ca()),
            "tls.crt", PemFiles.chainOf(peer),
            "tls.key", PemFiles.keyOf(peer));
    // The patch names the resource version, so it fails if another job has filled the secret first.
    var version = Map.of("resourceVersion", found.text("metadata.resourceVersion"));
    api.patch(path, new Gson().toJson(Map.of("metadata", version, "stringData", files)));
  }

  /// Tells the pods that start from now on that the cluster exists.
  void recordFounding(String configMap, String origin) throws IOException, InterruptedException {
    api.patch(
        "configmaps/" + configMap, new Gson().toJson(Map.of("data", Map.of("founded", origin))));
  }
}
