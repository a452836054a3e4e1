package io.quorate.client.shell;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.api.tls.Authorities;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.TlsFile;
import io.quorate.api.tls.TlsFileException;
import io.quorate.api.tls.Verifier;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The TLS context of a client. It reads its files for each new connection, so that a program gets
/// renewed certificates without a restart.
///
/// It uses BoringSSL if that is on the class path, as it is for the `quorate` command. The client's
/// jar does not include BoringSSL, and so uses the JDK's TLS engine.
public final class Tls {
  private record Files(
      @Nullable TlsFile authorities, @Nullable TlsFile certificate, @Nullable TlsFile key) {}

  /// A Netty TLS context, with the engine and the certificate that it uses.
  ///
  /// @param own the client's certificate; null if it has none
  record Context(SslContext ssl, boolean isNative, @Nullable X509Certificate own) {}

  private final TlsSettings settings;
  private Files files;
  private Context context;
  private boolean needsJdk;

  Tls(TlsSettings settings) {
    this.settings = settings;
    this.files = read(settings);
    this.context = build(files);
  }

  public TlsSettings settings() {
    return settings;
  }

  private static Files read(TlsSettings settings) {
    return new Files(
        Optional.ofNullable(settings.authorities()).map(TlsFile::read).orElse(null),
        Optional.ofNullable(settings.certificate()).map(TlsFile::read).orElse(null),
        Optional.ofNullable(settings.key()).map(TlsFile::read).orElse(null));
  }

  /// Reads the TLS files again, and returns the context for a new connection. Must not be called on
  /// the client's loop.
  synchronized Context current() {
    try {
      var now = read(settings);
      if (!now.equals(files) || (needsJdk && context.isNative)) {
        context = build(now);
        files = now;
      }
    } catch (TlsFileException e) {
      // The TLS files may be in the middle of being renewed, so the last valid certificates and key
      // stay in use.
      context = needsJdk && context.isNative ? build(files) : context;
    }
    return context;
  }

  /// Returns a TLS context for connections that are made outside the client. It uses the JDK's
  /// engine, which accepts all kinds of certificates.
  public SslContext ofJdk() {
    switchToJdk();
    return current().ssl();
  }

  /// Uses the JDK's engine for further connections. BoringSSL refuses some certificates, such as
  /// those with Ed25519 or without `digitalSignature`. The client cannot know that in advance,
  /// because a node shows its certificate only in a handshake.
  synchronized void switchToJdk() {
    needsJdk = true;
  }

  private Context build(Files from) {
    var own =
        from.certificate == null || from.key == null
            ? null
            : KeyAndChain.of(from.certificate, from.key);
    List<X509Certificate> authorities =
        from.authorities == null ? List.of() : from.authorities.certificates();
    needsJdk |= own != null && KeyAndChain.needsJdk(own.certificate());
    boolean isNative = !needsJdk && OpenSsl.isAvailable();
    var builder =
        GrpcSslContexts.configure(
            SslContextBuilder.forClient(), isNative ? SslProvider.OPENSSL : SslProvider.JDK);
    try {
      if (settings.skipsVerification()) {
        builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
      } else {
        var advice =
            from.authorities == null
                ? "name the file of that CA"
                : "check %s, and that the certificate comes with its chain"
                    .formatted(from.authorities);
        builder.trustManager(new Verifier(new Authorities(authorities, advice)));
      }
      if (own != null) {
        builder.keyManager(own.key(), own.chain());
      }
      return new Context(builder.build(), isNative, own == null ? null : own.certificate());
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsFileException("cannot set up TLS: " + e.getMessage());
    }
  }
}
