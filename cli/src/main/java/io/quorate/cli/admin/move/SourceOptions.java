package io.quorate.cli.admin.move;

import io.quorate.cli.options.Access;
import io.quorate.client.shell.TlsSettings;
import io.quorate.move.calls.Side;
import io.quorate.server.config.UsageException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for the calls to etcd. Each defaults to the value of the corresponding option for
/// Quorate, because both sides usually have the same certificates and users.
final class SourceOptions {
  private static final String PASSWORD = "QUORATE_FROM_PASSWORD";

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "ADDRESS",
      description = "Members of etcd, comma-separated (default: those that the group follows).")
  List<String> endpoints = List.of();

  @Option(
      names = "--from-cacert",
      paramLabel = "FILE",
      description = "The CAs that sign etcd's certificates (default: as --cacert).")
  @Nullable Path authorities;

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      description = "The client certificate for etcd (default: as --cert).")
  @Nullable Path certificate;

  @Option(names = "--from-key", paramLabel = "FILE", description = "Its key (default: as --key).")
  @Nullable Path key;

  @Option(
      names = "--from-user",
      paramLabel = "NAME[:PASSWORD]",
      description =
          "A user of etcd with the role root (default: as --user). The password may be in "
              + PASSWORD
              + ".")
  String user = "";

  /// Returns the login for etcd, or an empty list if no user is named.
  List<Side.Login> logins() {
    var password = System.getenv(PASSWORD);
    var parts = user.split(":", 2);
    if (user.isEmpty()) {
      return List.of();
    } else if (parts.length == 2) {
      return List.of(new Side.Login(parts[0], parts[1]));
    } else if (password == null) {
      throw new UsageException("the password of %s is missing: set %s".formatted(user, PASSWORD));
    }
    return List.of(new Side.Login(user, password));
  }

  /// Returns the settings for connecting to etcd.
  ///
  /// @param ofQuorate the settings for Quorate, which provide the defaults
  /// @param followed the endpoints that the group follows
  Access access(Access ofQuorate, List<String> followed) {
    if (endpoints.isEmpty() && followed.isEmpty()) {
      throw new UsageException(
          "name the members of etcd with --from, such as --from 10.0.0.1:2379");
    } else if ((certificate == null) != (key == null)) {
      throw new UsageException("--from-cert and --from-key need each other: use both or none");
    }
    var usual = ofQuorate.tls();
    var tls =
        new TlsSettings(
            authorities == null ? usual.authorities() : authorities,
            certificate == null ? usual.certificate() : certificate,
            key == null ? usual.key() : key,
            usual.skipsVerification());
    return new Access(
        endpoints.isEmpty() ? followed : endpoints,
        tls,
        user.isEmpty()
            ? ofQuorate.logins().stream().filter(login -> login.tokens() == null).toList()
            : logins(),
        ofQuorate.timeout());
  }
}
