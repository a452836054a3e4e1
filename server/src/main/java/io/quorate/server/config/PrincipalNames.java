package io.quorate.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns a Kerberos principal into the name that ACLs use, with ZooKeeper's results.
///
/// The first rule that applies gives the short name. The host and the realm follow it, unless they
/// are removed. If no rule gives a short name, the whole principal is the name.
public final class PrincipalNames {
  private static final Pattern PRINCIPAL =
      Pattern.compile("(?<user>[^/@]*)(?:/(?<host>[^/@]*))?@(?<realm>[^/@]*)");
  private static final Pattern RULE =
      Pattern.compile(
          "\\s*(?:DEFAULT|RULE:\\[(?<parts>[0-9]{1,2}):(?<format>[^\\]]*)](?:\\((?<filter>[^)]*)\\))?"
              + "(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?)\\s*");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$([0-9]*)");

  private interface Rule {
    /// Applies the rule to a principal, and returns the short name.
    ///
    /// @param parts the realm, the user, and perhaps the host
    /// @return null if the rule does not apply
    @Nullable String shorten(List<String> parts, String defaultRealm);
  }

  private final List<Rule> rules;
  private final boolean removesHost;
  private final boolean removesRealm;

  private PrincipalNames(List<Rule> rules, boolean removesHost, boolean removesRealm) {
    this.rules = rules;
    this.removesHost = removesHost;
    this.removesRealm = removesRealm;
  }

  /// Parses the rules that shorten Kerberos principals.
  ///
  /// @throws UsageException if a rule is not valid
  static PrincipalNames parse(String text, boolean removesHost, boolean removesRealm) {
    var rules = new ArrayList<Rule>();
    for (var rest = text.strip(); !rest.isEmpty(); ) {
      var found = RULE.matcher(rest);
      if (!found.lookingAt()) {
        throw invalid(
            rest, "it must be DEFAULT, or look like RULE:[2:$1@$0](.*@EXAMPLE.COM)s/@.*//");
      }
      try {
        rules.add(found.group("parts") == null ? PrincipalNames::ofDefaultRealm : rule(found));
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw invalid(found.group(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
      rest = rest.substring(found.end());
    }
    return new PrincipalNames(rules, removesHost, removesRealm);
  }

  private static UsageException invalid(String rule, String why) {
    return new UsageException(
        "--zookeeper-auth-to-local has the wrong rule \"%s\": %s".formatted(rule.strip(), why));
  }

  private static @Nullable String ofDefaultRealm(List<String> parts, String defaultRealm) {
    return parts.getFirst().equals(defaultRealm) ? parts.get(1) : null;
  }

  private static Rule rule(Matcher found) {
    int count = Integer.parseInt(found.group("parts"));
    var format = found.group("format");
    var filter = Pattern.compile(Objects.requireNonNullElse(found.group("filter"), "(?s).*"));
    var from = Pattern.compile(Objects.requireNonNullElse(found.group("from"), ""));
    var to = Objects.requireNonNullElse(found.group("to"), "");
    boolean replacesAll = found.group("all") != null;
    if (PLACEHOLDER.matcher(format).results().anyMatch(each -> !isPart(each.group(1), count))) {
      throw new IllegalArgumentException("its format may use only $0 to $" + count);
    }
    // A dummy replacement tests the replacement text. The empty alternative makes the pattern
    // always match, so an invalid replacement fails here, and not at a login.
    var _ = Pattern.compile("|" + from.pattern()).matcher("").replaceFirst(to);
    return (parts, _) -> {
      if (parts.size() != count + 1) {
        return null;
      }
      var name =
          PLACEHOLDER
              .matcher(format)
              .replaceAll(
                  each -> Matcher.quoteReplacement(parts.get(Integer.parseInt(each.group(1)))));
      if (!filter.matcher(name).matches()) {
        return null;
      }
      return replacesAll ? from.matcher(name).replaceAll(to) : from.matcher(name).replaceFirst(to);
    };
  }

  private static boolean isPart(String number, int count) {
    return number.matches("[0-9]{1,2}") && Integer.parseInt(number) <= count;
  }

  /// Returns the name that ACLs use for a principal.
  ///
  /// @param principal a Kerberos principal, or the user of DIGEST-MD5, which usually has no realm
  ///   and stays as it is
  public String nameOf(String principal, String defaultRealm) {
    var found = PRINCIPAL.matcher(principal);
    if (!found.matches()) {
      return principal;
    }
    var realm = found.group("realm");
    var user = found.group("user");
    var host = found.group("host");
    var parts = host == null ? List.of(realm, user) : List.of(realm, user, host);
    return rules.stream()
        .map(rule -> rule.shorten(parts, defaultRealm))
        .filter(Objects::nonNull)
        .findFirst()
        .filter(name -> !name.contains("/") && !name.contains("@"))
        .map(name ->
            name
                + (host == null || removesHost ? "" : "/" + host)
                + (removesRealm ? "" : "@" + realm))
        .orElse(principal);
  }
}
