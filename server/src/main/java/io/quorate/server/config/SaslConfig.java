package io.quorate.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The settings for SASL on the ports for ZooKeeper's clients.
///
/// @param superUsers the identities that pass all ACLs
/// @param isRequired whether a connection without a `sasl` identity can do nothing
/// @param keepsFailedClients whether a connection stays open after its SASL exchange has failed
/// @param allowsBoth whether logins by password stay enabled if the JAAS section also has a
///   Kerberos keytab
public record SaslConfig(
    Path jaasFile,
    String section,
    Optional<Path> krb5Conf,
    PrincipalNames names,
    List<String> superUsers,
    boolean isRequired,
    boolean keepsFailedClients,
    boolean allowsBoth) {

  static Optional<SaslConfig> of(Flags flags) {
    var jaasFile = flags.get(ServerFlags.ZOOKEEPER_JAAS_FILE);
    boolean isRequired = flags.get(ServerFlags.ZOOKEEPER_REQUIRE_SASL);
    if (isRequired && jaasFile.isEmpty()) {
      throw new UsageException(
          "--zookeeper-require-sasl needs --zookeeper-jaas-file, or no client could log in");
    }
    var superUsers = flags.get(ServerFlags.ZOOKEEPER_SASL_SUPER_USERS);
    if (superUsers.stream().anyMatch(name -> name.startsWith("sasl:"))) {
      throw new UsageException(
          "--zookeeper-sasl-super-users takes names without sasl:, such as admin");
    }
    var names =
        PrincipalNames.parse(
            flags.get(ServerFlags.ZOOKEEPER_AUTH_TO_LOCAL),
            flags.get(ServerFlags.ZOOKEEPER_REMOVE_HOST),
            flags.get(ServerFlags.ZOOKEEPER_REMOVE_REALM));
    return jaasFile.map(file ->
        new SaslConfig(
            file,
            flags.get(ServerFlags.ZOOKEEPER_JAAS_SECTION).strip(),
            flags.get(ServerFlags.ZOOKEEPER_KRB5_CONF),
            names,
            superUsers,
            isRequired,
            // As in ZooKeeper, a failed login always ends the connection if SASL is required.
            flags.get(ServerFlags.ZOOKEEPER_ALLOW_FAILED_SASL) && !isRequired,
            flags.get(ServerFlags.ZOOKEEPER_PASSWORDS_WITH_KEYTAB)));
  }
}
