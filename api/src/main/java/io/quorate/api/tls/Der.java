package io.quorate.api.tls;

import java.io.ByteArrayOutputStream;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// An element of ASN.1 in DER (X.690), for the parts of keys and certificates that the JDK does not
/// expose. Methods that read throw an [IllegalArgumentException] if the bytes are malformed.
final class Der {
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  /// The bits of a tag that hold its number.
  private static final int NUMBER = 0x1f;

  /// The bit that marks the long form of a length, in which further bytes hold the length.
  private static final int LONG_FORM = 0x80;

  private static final int MOST_LENGTH_BYTES = 3;

  private final int tag;
  private final byte[] content;

  private Der(int tag, byte[] content) {
    this.tag = tag;
    this.content = content;
  }

  /// Parses the first DER element in the given bytes.
  static Der read(byte[] encoded) {
    return new Der(SEQUENCE, encoded).first();
  }

  /// The elements of an extension whose value is a sequence; empty if the certificate lacks it.
  static List<Der> extension(X509Certificate certificate, String id) {
    var wrapped = certificate.getExtensionValue(id);
    return wrapped == null ? List.of() : read(wrapped).first().parts();
  }

  static byte[] encode(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_FORM) {
      out.write(length);
    } else {
      int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
      out.write(LONG_FORM | count);
      for (int i = count - 1; i >= 0; i--) {
        out.write(length >>> (8 * i));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /// Returns the element's tag without its class bits. This number tells the alternatives of an
  /// ASN.1 choice apart.
  int number() {
    return tag & NUMBER;
  }

  byte[] content() {
    return content;
  }

  Der first() {
    var parts = parts();
    require(!parts.isEmpty());
    return parts.get(0);
  }

  /// Returns the child elements that this DER element consists of.
  List<Der> parts() {
    var parts = new ArrayList<Der>();
    int at = 0;
    while (at < content.length) {
      require(content.length - at >= 2);
      int partTag = Byte.toUnsignedInt(content[at++]);
      int length = Byte.toUnsignedInt(content[at++]);
      if (length >= LONG_FORM) {
        int count = length - LONG_FORM;
        require(count > 0 && count <= Math.min(MOST_LENGTH_BYTES, content.length - at));
        for (length = 0; count > 0; count--) {
          length = (length << 8) | Byte.toUnsignedInt(content[at++]);
        }
      }
      require(length <= content.length - at);
      parts.add(new Der(partTag, Arrays.copyOfRange(content, at, at + length)));
      at += length;
    }
    return parts;
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new IllegalArgumentException("an element of ASN.1 is malformed");
    }
  }
}
