/// TLS for the listeners of a node and for its links to other nodes, and the creation of
/// certificates.
///
/// A node without TLS loads no class for cryptography. Only [io.quorate.server.tls.Issuer] uses
/// Bouncy Castle.
@NullMarked
package io.quorate.server.tls;

import org.jspecify.annotations.NullMarked;
