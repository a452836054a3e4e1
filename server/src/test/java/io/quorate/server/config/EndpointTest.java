package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
  private static final String FLAG = "listen-client-urls";

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:2379, 10.0.0.1, 2379",
    "http://localhost:1, localhost, 1",
    "http://n1.example.org:65535, n1.example.org, 65535",
    "http://etcd_1:2380, etcd_1, 2380",
    "http://[::1]:2379, ::1, 2379",
    "http://[fe80::1%lo]:2379, fe80::1%lo, 2379",
  })
  void aUrlIsHostAndPort(String url, String host, int port) {
    assertThat(Endpoint.parse(FLAG, url)).isEqualTo(new Endpoint(url, host, port)).hasToString(url);
  }

  private static void refused(String url, String sentence) {
    assertThatThrownBy(() -> Endpoint.parse(FLAG, url))
        .isInstanceOf(UsageException.class)
        .hasMessage("--listen-client-urls: \"%s\" %s", url, sentence);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.1:2379", "localhost:2379", "ftp://h:1", "HTTP://h:1", "://"})
  void urlNeedsAScheme(String url) {
    refused(url, "must begin with http:// or https://, as in http://10.0.0.1:2379");
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix:///run/etcd.sock", "unixs://h:1"})
  void onlyClientsMayUseUnixSockets(String url) {
    assertThatThrownBy(() -> Endpoint.parse("listen-peer-urls", url))
        .hasMessageContaining("is not supported between nodes");

    var endpoint = Endpoint.listToBind("listen-client-urls", url).getFirst();
    assertThat(endpoint.socketFile()).contains(Path.of(url.split("://", -1)[1]));
    assertThat(endpoint.isTls()).isEqualTo(url.startsWith("unixs"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix://", "unix:///run/", "unix:///run/a?b"})
  void unixSocketNeedsAFile(String url) {
    assertThatThrownBy(() -> Endpoint.parse("listen-client-urls", url))
        .hasMessageContaining("must name a file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://",
        "http://10.0.0.1",
        "http://10.0.0.1:",
        "http://:2379",
        "http://10.0.0.1:2379/",
        "http://10.0.0.1:2379/v2",
        "http://10.0.0.1:2379?a=b",
        "http://10.0.0.1:2379#a",
        "http://me@10.0.0.1:2379",
        "http://10.0.0.1:http",
        "http://10.0.0.1:-1",
        "http://10.0.0.1:10000000000",
        "http://::1:2379",
        "http://[::1:2379",
        "http://a b:2379",
        "http://10.0.0.1:2379 ",
      })
  void urlHasOnlyHostAndPort(String url) {
    refused(url, "must consist of host and port only, as in http://10.0.0.1:2379");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://10.0.0.1:65536", "http://[::1]:999999999"})
  void portMustBeInRange(String url) {
    refused(url, "must have a port from 0 to 65535");
  }

  @Test
  void listIsCommaSeparated() {
    assertThat(Endpoint.list(FLAG, "http://10.0.0.1:1, http://[::1]:2"))
        .extracting(Endpoint::url)
        .containsExactly("http://10.0.0.1:1", "http://[::1]:2");
    assertThatThrownBy(() -> Endpoint.list(FLAG, " "))
        .hasMessage("--listen-client-urls needs at least one URL, such as http://10.0.0.1:2379");
    assertThatThrownBy(() -> Endpoint.list(FLAG, "http://10.0.0.1:1,"))
        .hasMessageStartingWith("--listen-client-urls: \"\" must begin with http://");
  }

  @ParameterizedTest
  @CsvSource({
    "http://localhost:7, 127.0.0.1, true",
    "http://127.0.0.2:7, 127.0.0.2, true",
    "http://[::1]:7, 0:0:0:0:0:0:0:1, true",
    "http://0.0.0.0:7, 0.0.0.0, false",
    "http://[::]:7, 0:0:0:0:0:0:0:0, false",
    "http://10.0.0.1:7, 10.0.0.1, false",
  })
  void anAddressCanBeBound(String url, String address, boolean loopback) {
    var endpoint = Endpoint.listToBind(FLAG, url).getFirst();
    var bound = (InetSocketAddress) endpoint.bindAddress();
    assertThat(bound.getAddress().getHostAddress()).isEqualTo(address);
    assertThat(bound.getPort()).isEqualTo(7);
    assertThat(endpoint.dialAddress()).isEqualTo(endpoint.bindAddress());
    assertThat(endpoint.isLoopback()).isEqualTo(loopback);
  }

  /// Some of these host names look like IP addresses, but none may be looked up in DNS.
  @ParameterizedTest
  @ValueSource(strings = {"n1.example.org", "cafe", "256.0.0.1", "1.2.3.4.5"})
  void hostNameCannotBeBound(String host) {
    var url = "http://%s:2379".formatted(host);
    assertThatThrownBy(() -> Endpoint.listToBind(FLAG, url))
        .isInstanceOf(UsageException.class)
        .hasMessage(
            "--listen-client-urls: expected IP in URL for binding, as in http://0.0.0.0:2379, not"
                + " \"%s\"",
            url);
    assertThat(Endpoint.parse(FLAG, url).isLoopback()).isFalse();
    assertThat(Endpoint.parse(FLAG, url).dialAddress().isUnresolved()).isTrue();
  }
}
