package io.quorate.server.zookeeper.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.quorate.server.config.SaslConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/// The secrets that the server's section of a JAAS file names. The section's login modules are
/// never run, so the node needs neither ZooKeeper's classes nor a connection to the KDC.
final class JaasSection {
  private static final String USER_PREFIX = "user_";
  private static final String ANY_PRINCIPAL = "*";
  private static final int MAX_FILE_BYTES = 4 << 20;

  /// The Kerberos settings of a JAAS section.
  ///
  /// @param subject holds the keytab. The JDK reads that file again when it has changed
  /// @param service the first part of the principals for which clients have tickets
  record Kerberos(Path keytab, Subject subject, String service, String defaultRealm) {}

  private final Map<String, String> passwords = new HashMap<>();
  private final Set<String> ignoredUsers = new TreeSet<>();
  private @Nullable Kerberos kerberos;

  private JaasSection() {}

  Optional<Kerberos> kerberos() {
    return Optional.ofNullable(kerberos);
  }

  boolean hasPasswords() {
    return !passwords.isEmpty();
  }

  Optional<String> passwordOf(String user) {
    return Optional.ofNullable(passwords.get(user));
  }

  /// Warnings about settings that work, but perhaps not as the operator expects.
  List<String> warnings() {
    var lines = new ArrayList<String>();
    if (!ignoredUsers.isEmpty()) {
      lines.add(
          ("it has a keytab, so the passwords for %s are ignored, as in ZooKeeper: remove the"
                  + " options user_NAME, or set --zookeeper-passwords-with-keytab")
              .formatted(ignoredUsers));
    }
    if (kerberos != null && kerberos.defaultRealm.isEmpty()) {
      lines.add(
          "it has principal=\"*\", and no krb5.conf names a default_realm. So the rule DEFAULT"
              + " shortens no name: set default_realm in the file of --zookeeper-krb5-conf");
    }
    return lines;
  }

  /// Reads the bytes of a JAAS file. Callers compare them with the earlier bytes to detect a
  /// change.
  static byte[] bytesOf(Path file) throws IOException {
    requireFile("the file", file);
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new IOException(
          "the file is larger than 4 MiB: name the JAAS file, not a keytab or a jar");
    }
    return Files.readAllBytes(file);
  }

  static void requireFile(String what, Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("%s %s does not exist, or is not a file".formatted(what, file));
    } else if (!Files.isReadable(file)) {
      throw new IOException("%s %s is not readable for this user".formatted(what, file));
    }
  }

  /// Parses the server's section of a JAAS file.
  ///
  /// @throws IOException if the file is not usable; the message gives the cause and contains no
  ///   secret
  static JaasSection read(SaslConfig config, byte[] bytes) throws IOException {
    if (!Utf8.isWellFormed(bytes) || new String(bytes, UTF_8).startsWith("\uFEFF")) {
      throw new IOException("save the file as UTF-8, without a byte order mark");
    }
    var section = new JaasSection();
    for (var entry : entries(config)) {
      entry
          .getOptions()
          .forEach((option, value) -> {
            if (option.startsWith(USER_PREFIX)) {
              section.passwords.put(option.substring(USER_PREFIX.length()), String.valueOf(value));
            }
          });
      if (entry.getLoginModuleName().endsWith(".Krb5LoginModule")) {
        if (section.kerberos != null) {
          throw new IOException("the section has two keytabs: merge them, and set principal=\"*\"");
        }
        section.kerberos = kerberos(entry.getOptions());
      }
    }
    if (section.kerberos != null && !config.allowsBoth()) {
      section.ignoredUsers.addAll(section.passwords.keySet());
      section.passwords.clear();
    }
    if (section.passwords.containsValue("")) {
      throw new IOException("a user has an empty password: set one, or remove the user");
    } else if (section.kerberos == null && section.passwords.isEmpty()) {
      throw new IOException(
          "the section %s needs a Krb5LoginModule with a keyTab, or options like user_NAME=\"PASSWORD\""
              .formatted(config.section()));
    }
    return section;
  }

  private static AppConfigurationEntry[] entries(SaslConfig config) throws IOException {
    AppConfigurationEntry[] entries;
    try {
      entries =
          Configuration.getInstance("JavaLoginConfig", new URIParameter(config.jaasFile().toUri()))
              .getAppConfigurationEntry(config.section());
    } catch (NoSuchAlgorithmException | SecurityException | IllegalArgumentException e) {
      // Only the line number is reported, because the parser quotes the text at which it has
      // stopped, which may be a password.
      var why = String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage());
      var line = Pattern.compile("Line ([0-9]+)").matcher(why);
      throw new IOException(
          "the file has a syntax error%s. A section looks like: Server { MODULE required option=\"value\"; };"
              .formatted(
                  line.find()
                      ? " near line " + line.group(1)
                      : ", or uses an unknown ${property}"));
    }
    if (entries == null) {
      throw new IOException(
          "the file has no section %s: see --zookeeper-jaas-section".formatted(config.section()));
    }
    return entries;
  }

  private static Kerberos kerberos(Map<String, ?> options) throws IOException {
    if (!(options.get("keyTab") instanceof String file)
        || !(options.get("principal") instanceof String name)) {
      throw new IOException("the Krb5LoginModule needs the options keyTab and principal");
    }
    var path = keytabAt(file);
    var realm = KerberosFiles.defaultRealm();
    if (name.equals(ANY_PRINCIPAL)) {
      var prefix = SaslExchange.SERVICE + "/";
      KerberosFiles.requireKey(path, each -> each.startsWith(prefix), prefix + "HOST");
      var keytab = KeyTab.getUnboundInstance(path.toFile());
      var subject = new Subject(false, Set.of(), Set.of(), Set.of(keytab));
      return new Kerberos(path, subject, SaslExchange.SERVICE, realm.orElse(""));
    }
    KerberosPrincipal principal;
    try {
      principal = new KerberosPrincipal(name);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the principal \"%s\" must look like zookeeper/HOST@REALM, unless krb5.conf names a default_realm"
              .formatted(name),
          e);
    }
    // The comparison ignores case, because the JDK ignores the case of principal names in a keytab.
    KerberosFiles.requireKey(path, principal.getName()::equalsIgnoreCase, principal.getName());
    var keytab = KeyTab.getInstance(principal, path.toFile());
    return new Kerberos(
        path,
        new Subject(false, Set.of(principal), Set.of(), Set.of(keytab)),
        name.split("[/@]", -1)[0],
        realm.orElse(principal.getRealm()));
  }

  private static Path keytabAt(String text) throws IOException {
    Path path;
    try {
      path = Path.of(text.replaceFirst("^(?i)file:", ""));
    } catch (InvalidPathException e) {
      throw new IOException("the option keyTab is not a valid path", e);
    }
    requireKeytab(path);
    return path;
  }

  static void requireKeytab(Path path) throws IOException {
    requireFile("the keytab", path);
    try (var in = Files.newInputStream(path)) {
      if (in.read() != 5) {
        // every keytab begins with the byte 5
        throw new IOException("%s is not a keytab: write one with kadmin's ktadd".formatted(path));
      }
    }
  }
}
