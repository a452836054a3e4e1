package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZooKeeperConfigTest {
  private static ZooKeeperConfig parse(String... flags) {
    return ServerConfig.parse(List.of(flags), Map.of()).zooKeeper();
  }

  @Test
  void noPortIsOpenedByDefault() {
    assertThat(parse().listen()).isEmpty();
    assertThat(parse("--listen-zookeeper-urls=").listen()).isEmpty();
  }

  @Test
  void urlsNameTheirGroupsAndUsers() {
    var urls =
        parse(
                "--listen-zookeeper-urls= tcp://0.0.0.0:2181/solr/ ,"
                    + " tcp://[::1]:2182/hdfs?user=a%2Cb+c,")
            .listen();

    assertThat(urls).extracting(url -> url.endpoint().port()).containsExactly(2181, 2182);
    assertThat(urls).extracting(ZooKeeperConfig.Url::group).containsExactly("solr", "hdfs");
    assertThat(urls)
        .extracting(ZooKeeperConfig.Url::user)
        .containsExactly(Optional.empty(), Optional.of("a,b+c"));
  }

  @Test
  void sharedPortTakesItsUsersOnlyFromCertificates() {
    var flag = "--listen-zookeeper-urls=tls://0.0.0.0:2281";
    assertThatThrownBy(() -> parse("--auto-tls", flag))
        .hasMessageContaining("set --client-cert-auth");
    assertThatThrownBy(() -> parse("--auto-tls", flag + "?user=a"))
        .hasMessageContaining("name of a group");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listen-zookeeper-urls=0.0.0.0:2181                        | must begin with tcp:// or tls://
          listen-zookeeper-urls=tcp://0.0.0.0:2181                  | name of a group
          listen-zookeeper-urls=tcp://0.0.0.0:2181/default          | other than default
          listen-zookeeper-urls=tcp://0.0.0.0:2181/a/b              | without a chroot
          listen-zookeeper-urls=tcp://zk1:2181/a                    | IP address and a port
          listen-zookeeper-urls=tcp://0.0.0.0:70000/a               | IP address and a port
          listen-zookeeper-urls=tcp://0.0.0.0:1/a?user=%            | ?user=NAME
          listen-zookeeper-urls=tcp://0.0.0.0:1/a,tcp://0.0.0.0:1/b | a port of its own
          listen-zookeeper-urls=tls://0.0.0.0:2181/a                | has a tls URL, which needs --cert-file
          listen-zookeeper-urls=tcp://0.0.0.0:1/a;tcp://0.0.0.0:2/b | by commas
          listen-zookeeper-urls=tcp://bob:secret@0.0.0.0:1/a        | has no password
          zookeeper-max-session-timeout=60000                       | such as 60000ms
          zookeeper-max-session-timeout=1s                          | from 4s to 24h
          zookeeper-super-digest=super:secret                       | must be USER:HASH
          """)
  void wrongValueIsRefused(String flag, String advice) {
    assertThatThrownBy(() -> parse("--" + flag))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("secret");
  }
}
