package io.quorate.api.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// A block of a PEM file (RFC 7468).
///
/// @param label the words after `BEGIN`, such as `CERTIFICATE`
/// @param body the text between the boundaries
record PemBlock(String label, String body) {
  private static final Pattern BOUNDARY =
      Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]{1,40})-----");

  /// Matches white space, and line ends that were escaped for JSON or an environment variable.
  private static final Pattern SPACE = Pattern.compile("[\\s\\xa0\\xc2]|\\\\[nr]");

  /// The blocks of a file. Text around them is ignored.
  ///
  /// @param name the name of the file, for error messages
  /// @throws TlsFileException if a block lacks a boundary
  static List<PemBlock> allOf(String name, byte[] content) {
    // The blocks are ASCII, so dropping the zero bytes also decodes UTF-16, which PowerShell
    // writes.
    var text = new String(content, ISO_8859_1).replace("\0", "");
    var blocks = new ArrayList<PemBlock>();
    var boundary = BOUNDARY.matcher(text);
    while (boundary.find()) {
      var label = boundary.group(2);
      int start = boundary.end();
      boolean isComplete =
          boundary.group(1).equals("BEGIN")
              && boundary.find()
              && boundary.group().equals("-----END " + label + "-----");
      if (!isComplete) {
        throw new TlsFileException(
            "%s has a %s block without its BEGIN or END line: copy the file again"
                .formatted(name, label));
      }
      blocks.add(new PemBlock(label, text.substring(start, boundary.start())));
    }
    if (text.split("-----BEGIN", -1).length > blocks.size() + 1) {
      throw new TlsFileException(
          "%s has a BEGIN line that is cut off or damaged: copy the file again".formatted(name));
    }
    return blocks;
  }

  /// Whether a passphrase protects the block, in PKCS#8's way or in OpenSSL's older one.
  boolean isEncrypted() {
    return label.startsWith("ENCRYPTED") || body.contains("4,ENCRYPTED");
  }

  /// Decodes the Base64 body of the block.
  ///
  /// @throws IllegalArgumentException if the body is not Base64
  byte[] decode() {
    return Base64.getDecoder().decode(SPACE.matcher(body).replaceAll(""));
  }
}
