package io.quorate.api.tls;

/// What the other end of a connection uses its certificate for (RFC 5280, section 4.2.1.12).
enum Purpose {
  SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
  CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

  /// The name of the extended key usage, as OpenSSL writes it.
  final String usage;

  final String id;

  Purpose(String usage, String id) {
    this.usage = usage;
    this.id = id;
  }
}
