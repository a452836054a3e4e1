package io.quorate.cli.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.api.tls.Certificates;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `ChartDefaultsIT` also runs the class under test, on a real Kubernetes.
class ReleaseStateTest implements ReleaseState.Api {
  private final List<Resource> patches = new ArrayList<>();
  private String storedHost = "";

  @Override
  public Resource get(String path) {
    return new Resource(
        JsonParser.parseString(
            "{metadata: {resourceVersion: '7'}, data: {host: '%s'}}"
                .formatted(Base64.getEncoder().encodeToString(storedHost.getBytes(UTF_8)))));
  }

  @Override
  public void patch(String path, String changes) {
    patches.add(new Resource(JsonParser.parseString(changes)));
  }

  @Test
  void certificateCoversAllPodsAndOutlivesTheRelease() throws Exception {
    new ReleaseState(this).certify("s", "*.q-nodes.shop.svc");
    assertThat(patches.getFirst().text("metadata.resourceVersion")).isEqualTo("7");
    var files = patches.getFirst().at("stringData").getAsJsonObject();
    assertThat(files.keySet()).containsOnly("host", "ca.crt", "tls.crt", "tls.key");
    var pem = new ByteArrayInputStream(files.get("tls.crt").getAsString().getBytes(UTF_8));
    var peer = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    assertThat(Certificates.isValidFor(peer, "q-63.q-nodes.shop.svc")).isTrue();
    assertThat(peer.getNotAfter()).isAfter(Instant.now().plus(Duration.ofDays(30_000)));
  }

  @Test
  void certificateIsReplacedOnlyForAnotherHost() throws Exception {
    storedHost = "*.a";
    new ReleaseState(this).certify("s", "*.a");
    assertThat(patches).isEmpty();
    new ReleaseState(this).certify("s", "*.b");
    assertThat(patches).hasSize(1);
  }
}
