package io.quorate.server.zookeeper.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/// Finds out why a keytab or a `krb5.conf` cannot work. The JDK does not report that: it skips what
/// it cannot use, or fails without naming a cause.
final class KerberosFiles {
  /// The system property from which the JDK takes the path of `krb5.conf`.
  static final String CONFIGURATION = "java.security.krb5.conf";

  private static final Pattern INCLUDE = Pattern.compile("include(dir)? +(.*)");
  private static final int MAX_KEYTAB_BYTES = 16 << 20;

  private static final int MAX_NESTING = 16;

  /// The names of the encryption types that a JDK accepts only with `allow_weak_crypto`, keyed by
  /// their Kerberos numbers.
  private static final Map<Integer, String> WEAK_TYPES =
      Map.of(1, "DES", 3, "DES", 16, "3DES", 23, "RC4");

  private record Key(String principal, int type) {}

  private KerberosFiles() {}

  private static Path configuration() {
    return Path.of(System.getProperty(CONFIGURATION, "/etc/krb5.conf"));
  }

  private static IOException wrong(String why) {
    return new IOException(
        "its Kerberos configuration %s is wrong: %s".formatted(configuration(), why));
  }

  /// Returns the default Kerberos realm, or nothing if there is no `krb5.conf` or it names no
  /// default realm.
  ///
  /// @throws IOException if the file is wrong
  static Optional<String> defaultRealm() throws IOException {
    settings();
    String realm;
    try {
      realm = new KerberosPrincipal("anyone").getRealm();
    } catch (IllegalArgumentException e) {
      var why = String.valueOf(e.getMessage()).replace("KrbException: ", "");
      if (why.contains("Cannot locate default realm")) {
        return Optional.empty();
      }
      throw wrong(why + ". Close each { with }, and put each include above the first section");
    }
    if (realm.matches(".*\\s[#;].*")) {
      throw wrong(
          "the default_realm is \"%s\": give the comment a line of its own".formatted(realm));
    }
    return Optional.of(realm);
  }

  /// The lines of `krb5.conf` and of the files that it includes.
  private static List<String> settings() throws IOException {
    var lines = new ArrayList<String>();
    try {
      if (Files.isRegularFile(configuration())) {
        addLines(configuration(), 0, lines);
      }
    } catch (IOException | InvalidPathException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
    return lines;
  }

  private static void addLines(Path file, int nesting, List<String> lines) throws IOException {
    JaasSection.requireFile("the file", file);
    var text = new String(Files.readAllBytes(file), UTF_8);
    // The JDK skips the first line if it begins with a byte order mark. That is harmless only if
    // the line is a comment.
    if (text.contains("\uFFFD")
        || text.contains("\0")
        || text.matches("(?s)\uFEFF[ \\t]*[^#;\\s].*")) {
      throw new IOException("save %s as UTF-8, without a byte order mark".formatted(file));
    }
    for (var line : text.lines().map(String::strip).toList()) {
      var include = INCLUDE.matcher(line);
      if (!include.matches()) {
        lines.add(line);
        continue;
      }
      var path = Path.of(include.group(2));
      if (!path.isAbsolute() || !Files.isReadable(path) || nesting == MAX_NESTING) {
        throw new IOException(
            "\"%s\" needs an absolute path that exists, is readable and is included only once"
                .formatted(line));
      }
      for (var each : include.group(1) == null ? List.of(path) : includedFrom(path)) {
        addLines(each, nesting + 1, lines);
      }
    }
  }

  private static List<Path> includedFrom(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files
          .filter(each -> each.getFileName().toString().matches("[\\w-]+|[^.].*\\.conf"))
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    }
  }

  /// Checks that a keytab has a usable key for the required principals.
  ///
  /// @param wanted tests the names of the principals in the keytab
  /// @param name stands for these principals in a message
  /// @throws IOException if the keytab has no key for them that this JDK accepts
  static void requireKey(Path keytab, Predicate<String> wanted, String name) throws IOException {
    var keys = keysIn(keytab).stream().filter(key -> wanted.test(key.principal)).toList();
    if (keys.isEmpty()) {
      throw new IOException(
          "the keytab %s has no key for %s: klist -k lists its keys".formatted(keytab, name));
    }
    var loaded = KeyTab.getUnboundInstance(keytab.toFile());
    var usable =
        keys.stream()
            .flatMap(key -> Stream.of(loaded.getKeys(new KerberosPrincipal(key.principal))))
            .map(KerberosKey::getKeyType)
            .toList();
    if (usable.isEmpty()) {
      var types =
          keys.stream()
              .map(key -> WEAK_TYPES.getOrDefault(key.type, "number " + key.type))
              .distinct();
      throw new IOException(
          ("the keys for %s in the keytab %s have only types that are not permitted (%s): add a key"
               + " for AES. For RC4, DES and 3DES, allow_weak_crypto = true in krb5.conf works too")
              .formatted(name, keytab, String.join(", ", types.toList())));
    }
    var permitted =
        settings().stream().filter(line -> line.matches("permitted_enctypes *=.*")).findFirst();
    if (permitted.isPresent()
        && Stream.of(permitted.get().split("[=,\\s]+", -1))
            .map(KerberosFiles::typeOf)
            .noneMatch(usable::contains)) {
      throw wrong(
          ("\"%s\" names the type of no key for %s. List the types that klist -ke shows: Java knows"
                  + " neither DEFAULT nor families such as aes")
              .formatted(permitted.get(), name));
    }
  }

  /// Returns the JDK's number for the encryption type with the given name, or -1 if the JDK does
  /// not know the name.
  private static int typeOf(String name) {
    try {
      return new KerberosKey(new KerberosPrincipal("a@B"), "any".toCharArray(), name).getKeyType();
    } catch (IllegalArgumentException e) {
      return -1;
    }
  }

  /// Reads the entries of a keytab. Version 1 differs from version 2 by the byte order, by counting
  /// the realm as a part of the name, and by lacking the type of the name.
  private static List<Key> keysIn(Path keytab) throws IOException {
    var keys = new ArrayList<Key>();
    try (var file = Files.newInputStream(keytab)) {
      var in = ByteBuffer.wrap(file.readNBytes(MAX_KEYTAB_BYTES));
      boolean isOld = (in.getShort() & 0xff) == 1;
      in.order(isOld ? ByteOrder.nativeOrder() : ByteOrder.BIG_ENDIAN);
      int length;
      while (in.hasRemaining() && (length = in.getInt()) != 0) {
        int end = in.position() + Math.abs(length);
        if (length > 0) { // a negative length marks a deleted entry
          int parts = in.getShort() - (isOld ? 1 : 0);
          var realm = textOf(in);
          var name = Stream.generate(() -> textOf(in)).limit(parts).toList();
          // In a keytab entry, the name type, the timestamp and the key version precede the key's
          // encryption type.
          int type = in.getShort(in.position() + (isOld ? 5 : 9));
          keys.add(new Key(String.join("/", name) + "@" + realm, type));
        }
        in.position(end);
      }
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException(
          "the keytab %s is cut off or damaged: copy it again".formatted(keytab), e);
    }
    return keys;
  }

  private static String textOf(ByteBuffer in) {
    var bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }
}
