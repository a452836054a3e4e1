package io.quorate.cli.admin.users;

import static io.quorate.server.tls.CertificateDirectory.CA;

import io.netty.util.NetUtil;
import io.quorate.api.tls.TlsFileException;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.FileErrors;
import io.quorate.server.config.UsageException;
import io.quorate.server.tls.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "certs",
    description = {
      "Creates a CA and TLS certificates for nodes and clients.",
      "Writes NAME.crt and NAME.key. A client also gets both as NAME.p12, which browsers import."
          + " The first run also makes ca.crt, ca.key and the revocation list ca.crl, and later"
          + " runs use that CA. Only the owner can read the keys. No key or certificate is"
          + " overwritten."
    },
    footer = {"", "Example: quorate certs --node n1=10.0.0.1 --node n2=10.0.0.2 --client root"},
    exitCodeList = {"0:done", "1:a file cannot be written", "2:wrong usage, or a file exists"})
public final class CertsCommand extends BaseCommand {
  /// The pattern of a valid name for a certificate. A certificate's common name has at most 64
  /// characters (RFC 5280).
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.:@-]{0,63}");

  private static final Pattern HOST_NAME =
      Pattern.compile("(?![0-9.]+$)(\\*\\.)?[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63}){0,20}");

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where the files are (default: certs).")
  Path directory = Path.of("certs");

  @Option(
      names = "--node",
      paramLabel = "NAME[=HOST,…]",
      description =
          "Makes a certificate for a node, valid for these host names and IP addresses, its name"
              + " and localhost. May be repeated.")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--client",
      paramLabel = "USER",
      description = "Makes a certificate for a client. May be repeated.")
  List<String> clients = new ArrayList<>();

  @Option(
      names = "--revoke",
      paramLabel = "NAME",
      description = "Adds NAME.crt to ca.crl. May be repeated.")
  List<String> revoked = new ArrayList<>();

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "Validity of the certificates (default: 365). The CA's is ten years.")
  int days = 365;

  @Option(
      names = "--p12-password",
      paramLabel = "PASSWORD",
      description = "Password of the .p12 files, for systems that require one (default: none).")
  String p12Password = "";

  private record Node(String name, List<String> hosts) {
    static Node parse(String text) {
      var parts = text.split("=", 2);
      return new Node(
          parts[0],
          parts.length == 1
              ? List.of()
              : Stream.of(parts[1].split(",", -1)).map(CertsCommand::host).toList());
    }
  }

  @Override
  public Integer call() throws IOException {
    var wanted = nodes.stream().map(Node::parse).toList();
    check(Stream.concat(wanted.stream().map(Node::name), clients.stream()).toList());
    try {
      write(wanted);
    } catch (TlsFileException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new IOException(
          "cannot write to %s: %s".formatted(directory, FileErrors.reason(directory, e)), e);
    }
    return 0;
  }

  private static String host(String text) {
    var host = text.strip().replaceFirst("^\\[(.*)]$", "$1");
    boolean isAddress =
        NetUtil.isValidIpV4Address(host)
            || (NetUtil.isValidIpV6Address(host) && !host.contains("%"));
    if (!isAddress && !HOST_NAME.matcher(host).matches()) {
      throw new UsageException(
          "--node: \"%s\" must be a host name or IP address without scheme and port, as in n1=10.0.0.1"
              .formatted(text));
    }
    return host;
  }

  /// Checks the options, so that mistakes are found before any file is written.
  private void check(List<String> names) {
    if (names.isEmpty() && revoked.isEmpty()) {
      throw new UsageException(
          "name a --node or a --client, as in quorate certs --node n1=10.0.0.1 --client root");
    }
    if (days < 1) {
      throw new UsageException("--days must be at least 1, not " + days);
    }
    if (!p12Password.matches("[ -~]*")) {
      throw new UsageException("--p12-password may contain only printable ASCII characters");
    }
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new UsageException("--dir: %s is not a directory".formatted(directory));
    }
    var seen = new HashSet<String>();
    for (var name : Stream.concat(names.stream(), revoked.stream()).toList()) {
      if (!NAME.matcher(name).matches() || name.equals(CA)) {
        throw new UsageException(
            "\"%s\" cannot be a name: use up to 64 letters, digits and _.:@-, other than ca"
                .formatted(name));
      }
      if (!seen.add(name)) {
        throw new UsageException(
            "%s is named twice: each certificate needs its own name".formatted(name));
      }
      if (names.contains(name) && CertificateDirectory.has(directory, name)) {
        throw new UsageException(
            "%s has a certificate or key for %s already: move both away to make new ones"
                .formatted(directory, name));
      }
      if (!names.contains(name) && !CertificateDirectory.has(directory, name)) {
        throw new UsageException("--revoke: %s has no file %s.crt".formatted(directory, name));
      }
    }
    if (!revoked.isEmpty() && !CertificateDirectory.has(directory, CA)) {
      throw new UsageException("--revoke: %s has no CA".formatted(directory));
    }
  }

  private void write(List<Node> wanted) throws IOException {
    var out = spec.commandLine().getOut();
    boolean hadCa = CertificateDirectory.has(directory, CA);
    var files = CertificateDirectory.open(directory);
    if (!hadCa) {
      out.println(
          "made the CA %s; keep %s off the nodes".formatted(files.certificate(CA), files.key(CA)));
    }
    if (!revoked.isEmpty()) {
      files.revoke(revoked);
      out.println(
          "revoked %s; copy %s to each node and client, beside its ca.crt"
              .formatted(String.join(", ", revoked), files.revocationList()));
    }
    var end = files.limited(Instant.now().plus(Duration.ofDays(days)));
    for (var node : wanted) {
      files.addNode(node.name, node.hosts, end);
      out.println(made(files, node.name, end));
    }
    for (var client : clients) {
      files.addClient(client, end);
      out.println(made(files, client, end));
      out.println("made %s for browsers".formatted(files.exportForBrowser(client, p12Password)));
    }
  }

  private static String made(CertificateDirectory files, String name, Instant end) {
    return "made %s and %s, valid until %s"
        .formatted(
            files.certificate(name), files.key(name), LocalDate.ofInstant(end, ZoneOffset.UTC));
  }
}
