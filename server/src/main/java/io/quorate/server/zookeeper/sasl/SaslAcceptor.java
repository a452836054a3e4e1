package io.quorate.server.zookeeper.sasl;

import io.quorate.server.config.SaslConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.tls.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Begins the SASL exchanges of a node, each with the current content of the JAAS file.
public final class SaslAcceptor {
  private static final Logger LOG = LoggerFactory.getLogger(SaslAcceptor.class);

  private final SaslConfig config;
  private final QuietLog log = new QuietLog(LOG);

  /// The last valid content of the JAAS file.
  private byte[] bytes;

  private JaasSection section;

  /// Loads the JAAS file and the Kerberos configuration.
  ///
  /// @throws UsageException if a file is missing or wrong; the message has the cause
  public SaslAcceptor(SaslConfig config) {
    this.config = config;
    if (config.krb5Conf().isPresent()) {
      var file = config.krb5Conf().orElseThrow();
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new UsageException(
            "cannot read --zookeeper-krb5-conf %s: check its path and its permissions"
                .formatted(file));
      }
      // The JDK has one configuration of Kerberos for the whole process.
      System.setProperty(KerberosFiles.CONFIGURATION, file.toString());
    }
    try {
      bytes = JaasSection.bytesOf(config.jaasFile());
      section = JaasSection.read(config, bytes);
    } catch (IOException e) {
      throw new UsageException(describe(config, e));
    }
    logWarnings();
  }

  private void logWarnings() {
    section
        .warnings()
        .forEach(text -> LOG.warn("check the JAAS file {}: {}", config.jaasFile(), text));
  }

  private static String describe(SaslConfig config, IOException failure) {
    return "cannot use --zookeeper-jaas-file %s: %s"
        .formatted(config.jaasFile(), failure.getMessage());
  }

  public SaslConfig config() {
    return config;
  }

  public SaslExchange newExchange() {
    return new SaslExchange(this);
  }

  /// Reads the JAAS file again and returns the server's section. An invalid change is ignored, so
  /// that clients can still log in.
  synchronized JaasSection currentSection() {
    try {
      var now = JaasSection.bytesOf(config.jaasFile());
      if (!Arrays.equals(now, bytes)) {
        section = JaasSection.read(config, now);
        bytes = now;
        LOG.info("read the changed JAAS file {}", config.jaasFile());
        logWarnings();
      }
    } catch (IOException e) {
      log.warn("the earlier JAAS file stays in use: " + describe(config, e));
    }
    try {
      if (section.kerberos().isPresent()) {
        JaasSection.requireKeytab(section.kerberos().orElseThrow().keytab());
      }
    } catch (IOException e) {
      log.warn(
          e.getMessage() + ". Logins with Kerberos may fail, and this node would not start again");
    }
    return section;
  }
}
