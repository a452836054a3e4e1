package io.quorate.move.calls;

import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusRequest;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Network;
import io.quorate.move.ports.Url;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One side of a move, etcd or Quorate, and how a command reaches it. All connections to a side
/// share one token, because a learner of etcd accepts a token, but cannot serve a login.
public final class Side {
  /// A user with a password, or a source of tokens.
  ///
  /// @param tokens null for a user with a password
  public record Login(String name, String password, @Nullable Supplier<String> tokens) {
    public Login(String name, String password) {
      this(name, password, null);
    }

    /// Returns the user's name, without the password.
    @Override
    public String toString() {
      return name;
    }
  }

  /// The settings with which a command connects to one side of a move.
  ///
  /// @param urls the members that the operator has named
  /// @param logins the users to try, in order
  /// @param timeout the timeout of a single call
  public record Settings(Network network, List<Url> urls, List<Login> logins, Duration timeout) {}

  final boolean isEtcd;
  final Settings settings;

  /// The authentication token that all connections to this side share. It is empty before the first
  /// login, and if authentication is off.
  volatile String token = "";

  Side(boolean isEtcd, Settings settings) {
    this.isEtcd = isEtcd;
    this.settings = settings;
  }

  public Network network() {
    return settings.network;
  }

  public MemberClient connect(Url url) {
    return connect(url, new TreeMap<>());
  }

  /// Creates the client for one member of this side.
  ///
  /// @param headers the metadata of each call
  MemberClient connect(Url url, Map<String, String> headers) {
    return new MemberClient(this, url, network().connect(url, url.host(), true), headers);
  }

  /// Tests whether a client with the TLS settings of this side gets an answer, even if only an
  /// error. It sends no password.
  ///
  /// @return why the client gets no answer; empty if it gets one
  public Optional<String> refusal(Url url, String certifiedHost, boolean withCertificate) {
    var link = network().connect(url, certifiedHost, withCertificate);
    try (var server = new MemberClient(this, url, link, new TreeMap<>())) {
      var _ = server.send(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
      return Optional.empty();
    } catch (MoveException e) {
      return e.isAnswer() ? Optional.empty() : Optional.of(e.getMessage());
    }
  }
}
