/// The server's side of SASL, with the JDK's mechanisms GSSAPI (Kerberos) and DIGEST-MD5.
@NullMarked
package io.quorate.server.zookeeper.sasl;

import org.jspecify.annotations.NullMarked;
