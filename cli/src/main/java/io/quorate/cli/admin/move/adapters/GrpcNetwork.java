package io.quorate.cli.admin.move.adapters;

import io.quorate.cli.options.Access;
import io.quorate.client.shell.Addresses;
import io.quorate.client.shell.TlsSettings;
import io.quorate.move.calls.Side;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.Network;
import io.quorate.move.ports.Url;
import io.quorate.server.config.UsageException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Opens connections with the TLS options of one side of the migration, either etcd or Quorate.
public record GrpcNetwork(TlsSettings tls) implements Network {
  /// Converts the command's options for one side of the migration, etcd or Quorate, to that side's
  /// settings.
  public static Side.Settings settingsOf(Access access) {
    List<String> addresses;
    try {
      addresses = Addresses.parse(access.endpoints(), access.tls().areGiven());
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
    return new Side.Settings(
        new GrpcNetwork(access.tls()),
        Url.parseAll(
            addresses.stream()
                .map(each -> each.startsWith("https://") ? each : "http://" + each)
                .toList()),
        access.logins(),
        access.timeout());
  }

  @Override
  public Link connect(Url url, String certifiedHost, boolean withCertificate) {
    return new GrpcLink(
        url,
        certifiedHost,
        withCertificate
            ? tls
            : new TlsSettings(tls.authorities(), null, null, tls.skipsVerification()));
  }

  @Override
  public boolean resolvesTo(String host, String address) {
    if (host.equals("0.0.0.0")) {
      return true; // etcd may advertise the address that stands for all addresses of its host
    }
    try {
      return List.of(InetAddress.getAllByName(host)).contains(InetAddress.getByName(address));
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
