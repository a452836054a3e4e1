/// Reads and verifies certificates, private keys and revocation lists, for nodes and clients alike.
///
/// [io.quorate.api.tls.TlsFile] finds the blocks in a file and converts old forms of keys.
/// [io.quorate.api.tls.Verifier] judges the certificate of the other end. The JDK decodes
/// certificates and checks signatures.
@NullMarked
package io.quorate.api.tls;

import org.jspecify.annotations.NullMarked;
