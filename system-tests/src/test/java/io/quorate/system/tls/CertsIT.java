package io.quorate.system.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.tls.TlsFile;
import io.quorate.system.Cluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsIT {
  @TempDir Path directory = Path.of("");

  private Cluster.Ran certs(String arguments) throws Exception {
    var command = Cluster.quorate(("certs " + arguments).split(" ", -1));
    command.add("--dir=" + directory);
    return Cluster.run(command);
  }

  @Test
  void clientGetsAFileForBrowsersWithEachNewCertificate() throws Exception {
    var file = directory.resolve("ann.p12");
    assertThat(certs("--client ann --p12-password=ü").err()).contains("only printable ASCII");
    for (var password : List.of("", "secret")) {
      certs("--client ann --p12-password=" + password).success();
      var store = KeyStore.getInstance(file.toFile(), password.toCharArray());
      assertThat(store.getCertificate("ann"))
          .isEqualTo(TlsFile.read(directory.resolve("ann.crt")).certificates().getFirst());
      assertThat(store.getKey("ann", password.toCharArray())).isNotNull();
      assertThat(Files.getPosixFilePermissions(file))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      Files.delete(directory.resolve("ann.crt"));
      Files.delete(directory.resolve("ann.key"));
    }
  }

  @Test
  void laterRunsKeepTheCaAndAllFiles() throws Exception {
    certs("--node n1=10.0.0.1,n1.example --client ann --client bob").success();
    var key = Files.readString(directory.resolve("ann.key"));
    var node = TlsFile.read(directory.resolve("n1.crt")).certificates().getFirst();
    assertThat(node.getSubjectAlternativeNames().toString()).contains("10.0.0.1", "n1.example");
    assertThat(Files.getPosixFilePermissions(directory.resolve("ca.key")))
        .isEqualTo(Files.getPosixFilePermissions(directory.resolve("n1.key")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    var refused = certs("--client eve --client ann");
    assertThat(refused.exit()).isEqualTo(2);
    assertThat(refused.err()).contains("for ann already");
    assertThat(directory.resolve("ann.key")).hasContent(key);
    assertThat(directory.resolve("eve.key")).doesNotExist();

    certs("--revoke ann").success();
    certs("--revoke bob").success();
    var list = TlsFile.read(directory.resolve("ca.crl")).revocationLists().getFirst();
    assertThat(list.getRevokedCertificates()).hasSize(2);
    assertThat(list.isRevoked(node)).isFalse();
    node.verify(TlsFile.read(directory.resolve("ca.crt")).certificates().getFirst().getPublicKey());

    Files.delete(directory.resolve("ca.crl"));
    assertThat(certs("--revoke n1").err()).contains("would undo earlier revocations");
    assertThat(directory.resolve("ca.crl")).doesNotExist();
  }
}
