package io.quorate.system.zookeeper;

import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;

/// A real ZooKeeper whose port needs a certificate, and offers SASL.
final class SecuredZooKeeper implements AutoCloseable {
  private final Map<String, String> properties;
  private final RealZooKeeper plain;
  private final ServerCnxnFactory listener;

  /// @param certificates has the node `n1`
  SecuredZooKeeper(Path data, CertificateDirectory certificates, Path jaasFile)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    plain = new RealZooKeeper(data, data);
    var keyAndCertificate =
        Files.writeString(
            data.resolve("n1.pem"),
            Files.readString(certificates.key("n1"))
                + Files.readString(certificates.certificate("n1")));
    properties =
        Map.of(
            "zookeeper.fips-mode", "false",
            "zookeeper.serverCnxnFactory", NettyServerCnxnFactory.class.getName(),
            "zookeeper.ssl.hostnameVerification", "false",
            "zookeeper.ssl.keyStore.location", keyAndCertificate.toString(),
            "zookeeper.ssl.keyStore.type", "PEM",
            "zookeeper.ssl.trustStore.location",
                certificates.certificate(CertificateDirectory.CA).toString(),
            "zookeeper.ssl.trustStore.type", "PEM",
            "zookeeper.superUser", "admin");
    properties.forEach(System::setProperty);
    addSchemes();
    Configuration.setConfiguration(
        Configuration.getInstance("JavaLoginConfig", new URIParameter(jaasFile.toUri())));
    listener = ServerCnxnFactory.createFactory();
    listener.configure(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 100, -1, true);
    listener.startup(plain.server, false);
  }

  /// Lets each ZooKeeper in this process know the schemes `sasl` and `x509`.
  static void addSchemes() {
    System.setProperty("zookeeper.authProvider.sasl", SASLAuthenticationProvider.class.getName());
    System.setProperty("zookeeper.authProvider.x509", X509AuthenticationProvider.class.getName());
    ProviderRegistry.addOrUpdateProvider("zookeeper.authProvider.sasl");
    ProviderRegistry.addOrUpdateProvider("zookeeper.authProvider.x509");
  }

  int port() {
    return listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.shutdown();
    plain.close();
    Configuration.setConfiguration(null);
    properties.keySet().forEach(System::clearProperty);
  }
}
