package io.quorate.system.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// MIT's key distribution center for the realm [#REALM], in a process of its own on loopback.
///
/// Its configuration turns off all lookups in DNS. Java reads it from the system property
/// `java.security.krb5.conf`, and programs in C need [#environment].
public final class Kdc implements AutoCloseable {
  static final String REALM = "EXAMPLE.TEST";

  /// Where `.ci/tools` unpacks Debian's packages.
  private static final Path UNPACKED = Path.of("/opt/quorate-krb5");

  private final Path root;
  private final Path directory;
  private final Process process;
  private final Set<String> known = new HashSet<>();

  private Kdc(Path root, Path directory) throws IOException, InterruptedException {
    this.root = root;
    this.directory = directory;
    int port = FreePorts.next();
    Files.writeString(
        krb5Conf(),
        """
        [libdefaults]
          default_realm = %1$s
          dns_lookup_kdc = false
          dns_lookup_realm = false
          dns_uri_lookup = false
          dns_canonicalize_hostname = false
          rdns = false
          qualify_shortname = ""
          udp_preference_limit = 1
        [realms]
          %1$s = {
            kdc = 127.0.0.1:%2$s
          }
        """
            .formatted(REALM, port));
    Files.writeString(
        directory.resolve("kdc.conf"),
        """
        [kdcdefaults]
          kdc_listen = 127.0.0.1:%2$s
          kdc_tcp_listen = 127.0.0.1:%2$s
        [realms]
          %1$s = {
            database_name = %3$s/principals
            key_stash_file = %3$s/stash
          }
        [dbmodules]
          db_module_dir = %4$s
        [logging]
          default = FILE:%3$s/kdc.log
        """
            .formatted(REALM, port, directory, databaseModules(root)));
    run("sbin/kdb5_util", "create", "-s", "-P", "master password");
    process =
        command("sbin/krb5kdc", "-n")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("kdc.out").toFile())
            .start();
  }

  /// Starts the KDC with an empty realm, and waits until it serves.
  ///
  /// @param directory for its files and its log; its earlier content is deleted
  public static Kdc start(Path directory) throws IOException, InterruptedException {
    var root =
        Stream.of(UNPACKED, Path.of("/"))
            .filter(each -> Files.isExecutable(each.resolve("usr/sbin/kadmin.local")))
            .findFirst()
            .orElseThrow(() ->
                Tools.missing(
                    "KDC", "run .ci/tools as root, or install krb5-kdc and krb5-admin-server"));
    var kdc = new Kdc(root, Directories.recreate(directory.toAbsolutePath()));
    try {
      Awaitility.await("the KDC")
          .until(() -> !kdc.process.isAlive() || kdc.log().contains("commencing operation"));
      assertThat(kdc.process.isAlive()).as("the KDC runs; see %s", directory).isTrue();
    } catch (RuntimeException | AssertionError e) {
      kdc.close();
      throw e;
    }
    return kdc;
  }

  /// Searches for the directory of the KDC's database modules, because its path contains the name
  /// of the architecture.
  private static Path databaseModules(Path root) throws IOException {
    try (var libraries = Files.list(root.resolve("usr/lib"))) {
      return libraries
          .map(each -> each.resolve("krb5/plugins/kdb"))
          .filter(Files::isDirectory)
          .findAny()
          .orElseThrow();
    }
  }

  public Path krb5Conf() {
    return directory.resolve("krb5.conf");
  }

  /// The variables with which MIT's library uses this realm, and no file of the host.
  Map<String, String> environment() {
    return Map.of(
        "KRB5_CONFIG",
        krb5Conf().toString(),
        "KRB5_KDC_PROFILE",
        directory.resolve("kdc.conf").toString(),
        "KRB5CCNAME",
        "FILE:" + directory.resolve("no-tickets"),
        "KRB5_CLIENT_KTNAME",
        "FILE:" + directory.resolve("no-keys"));
  }

  /// Writes a new keytab. It creates the principals that are new, and changes no key.
  ///
  /// @param principals without the realm, such as `zookeeper/localhost`
  public synchronized Path keytab(String... principals) throws IOException, InterruptedException {
    var keytab = Files.createTempDirectory(directory, "keys").resolve("keytab");
    for (var principal : principals) {
      if (known.add(principal)) {
        run("sbin/kadmin.local", "addprinc", "-randkey", principal);
      }
      run("sbin/kadmin.local", "ktadd", "-norandkey", "-k", keytab.toString(), principal);
    }
    return keytab;
  }

  /// Writes a new JAAS file, with one section that logs a principal in from a new keytab.
  ///
  /// @param section `Server` or `Client`
  public Path jaasFile(String section, String principal) throws IOException, InterruptedException {
    var keytab = keytab(principal);
    return Files.writeString(
        keytab.resolveSibling("jaas.conf"),
        """
        %s {
          com.sun.security.auth.module.Krb5LoginModule required
            useKeyTab=true keyTab="%s" storeKey=true useTicketCache=false principal="%s@%s";
        };
        """
            .formatted(section, keytab, principal, REALM));
  }

  /// Logs a principal in with `kinit`, and creates it if it is new.
  ///
  /// @param lifetime of the ticket-granting ticket, from a second to a day
  /// @return a new file with the ticket
  Path ticketCache(String principal, Duration lifetime) throws IOException, InterruptedException {
    var keytab = keytab(principal);
    var cache = keytab.resolveSibling("tickets");
    var seconds = lifetime.toSeconds() + "s";
    run("bin/kinit", "-l", seconds, "-kt", keytab.toString(), "-c", "FILE:" + cache, principal);
    return cache;
  }

  /// Returns the KDC's log, which has a line for each ticket that was issued or refused.
  String log() throws IOException {
    var log = directory.resolve("kdc.log");
    return Files.exists(log) ? Files.readString(log) : "";
  }

  private ProcessBuilder command(String program, String... arguments) {
    var builder = new ProcessBuilder(arguments);
    builder.command().addFirst(root.resolve("usr").resolve(program).toString());
    builder.environment().putAll(environment());
    return builder;
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    Cluster.run(command(program, arguments)).success();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
