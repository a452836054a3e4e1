/// Reads certificates, private keys and revocation lists, for nodes and clients alike.
///
/// This package finds the blocks in a file and converts old forms of keys. The JDK decodes their
/// content.
@NullMarked
package io.quorate.api.tls;

import org.jspecify.annotations.NullMarked;
