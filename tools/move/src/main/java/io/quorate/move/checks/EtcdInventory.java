package io.quorate.move.checks;

import io.quorate.api.Member;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Accounts for each member of etcd by its id. Either the member was seen at an address, where a
/// cut-over waits for it to stop, or the operator has declared that it can never serve again.
///
/// The advertised URLs alone would not be enough, because by default all members advertise
/// `localhost`.
public final class EtcdInventory implements AutoCloseable {
  /// The members and URLs that the operator has told the command to ignore.
  ///
  /// @param members the members to ignore, by name or by id in hexadecimal
  /// @param urls URLs to ignore. Such a URL also stands for a member if that member advertises no
  ///   other URL, and if no other member advertises it
  public record Ignored(List<String> members, List<String> urls) {}

  /// An address at which a member was seen.
  ///
  /// @param member the member's name and id, for messages
  public record Watched(OldAddress address, long id, String member) {}

  /// The placeholder for the URL of an ignored member in the stored list of members.
  private static final String NO_URL = "-";

  private final Migration migration;
  private final Ignored ignored;

  /// The name of each member, by its id. A member that has never started has an empty name.
  private final Map<Long, String> names = new LinkedHashMap<>();

  private final Set<Long> answering = new TreeSet<>();
  private final List<Watched> watched = new ArrayList<>();
  private final Set<Url> clientUrls = new LinkedHashSet<>();

  public EtcdInventory(Migration migration, Ignored ignored) {
    this.migration = migration;
    this.ignored = ignored;
  }

  public List<Watched> watched() {
    return watched;
  }

  /// The URLs that clients may use for the members that are not ignored.
  Set<Url> clientUrls() {
    return clientUrls;
  }

  /// Whether a member belonged to etcd when the cut-over began. If version 0.7.0 began it, no ids
  /// are stored, and every member counts as known.
  public boolean knows(long id) {
    return names.containsKey(id) || names.containsKey(0L);
  }

  private String describe(long id) {
    var name = names.getOrDefault(id, "");
    return name.isEmpty()
        ? Long.toHexString(id)
        : "%s (%x)".formatted(migration.log().display(name), id);
  }

  private boolean isNamed(long id, String word) {
    return word.equals(names.get(id))
        || word.replaceFirst("^0+", "").equalsIgnoreCase(Long.toHexString(id));
  }

  private boolean isNamed(long id) {
    return ignored.members.stream().anyMatch(word -> isNamed(id, word));
  }

  /// Finds out which server answers at each URL that etcd advertises or that the operator has
  /// named.
  public void survey(Findings findings) {
    var members = migration.etcd().memberList();
    members.forEach(member -> names.put(member.getID(), member.getName()));
    Set<String> urls = new LinkedHashSet<>();
    members.forEach(member -> urls.addAll(member.getClientURLsList()));
    urls.addAll(migration.etcd().members().urls());
    var all = List.copyOf(urls);
    ignored.urls.forEach(urls::remove);
    var errors = new LinkedHashMap<String, String>();
    urls.forEach(url -> look(url).ifPresent(error -> errors.put(url, error)));
    requireKnownUrls(all);
    requireKnownMembers();
    for (long id : names.keySet()) {
      var own =
          members.stream()
              .filter(member -> member.getID() == id)
              .flatMap(member -> member.getClientURLsList().stream())
              .toList();
      boolean isNamedByUrl =
          !own.isEmpty()
              && own.stream()
                  .allMatch(
                      url -> ignored.urls.contains(url) && advertisers(members, url).size() == 1);
      account(id, own.stream().filter(urls::contains).toList(), isNamedByUrl, errors, findings);
    }
    errors
        .values()
        .forEach(error ->
            findings.warn("the cut-over will not check that etcd has stopped at %s", error));
  }

  private static List<Long> advertisers(List<Member> members, String url) {
    return members.stream()
        .filter(member -> member.getClientURLsList().contains(url))
        .map(Member::getID)
        .toList();
  }

  /// Probes a URL, and records the member that answers there. A member that was removed from etcd
  /// may still answer, and then counts too.
  ///
  /// @return why no member was seen at the URL
  private Optional<String> look(String text) {
    var url = Url.parse(text);
    if (url.isEmpty()) {
      return Optional.of(migration.log().display(text) + ": this is not an HTTP URL with a port");
    }
    var address = new OldAddress(url.get(), migration);
    if (address.probe() != OldAddress.Holder.ETCD) {
      address.close();
      return Optional.of(address.lastError());
    }
    long id = address.status().getHeader().getMemberId();
    names.putIfAbsent(id, "");
    answering.add(id);
    watch(address, id);
    return Optional.empty();
  }

  private void watch(OldAddress address, long id) {
    if (isNamed(id) || ignored.urls.contains(address.url().toString())) {
      address.close();
    } else {
      watched.add(new Watched(address, id, describe(id)));
    }
  }

  /// Adds the finding for one member: it was seen, it is ignored, or it cannot be seen.
  ///
  /// @param advertised the URLs of the member that were tried
  /// @param errors the error of each URL that failed. Those that this finding covers are removed
  private void account(
      long id,
      List<String> advertised,
      boolean isNamedByUrl,
      Map<String, String> errors,
      Findings findings) {
    var seenAt = urlsOf(id);
    if (!seenAt.isEmpty()) {
      findings.ok("the member %s of etcd answers at %s", describe(id), seenAt.getFirst());
      clientUrls.addAll(seenAt);
      clientUrls.addAll(Url.parseAll(advertised));
    } else if (isNamed(id) || isNamedByUrl) {
      advertised.forEach(errors::remove);
      findings.warn(
          "the member %s of etcd is ignored%s. The cut-over checks neither its addresses nor that"
              + " it has stopped, so it must never serve again",
          describe(id), answering.contains(id) ? ", although it still answers" : "");
    } else {
      var reasons =
          advertised.stream()
              .map(url ->
                  Objects.requireNonNullElse(errors.remove(url), url + ": another member answers"))
              .collect(Collectors.joining("; "));
      findings.problem(
          "the member %s of etcd cannot be seen (%s), so it could serve beside Quorate: start it,"
              + " or add its address to --from. If it can never serve again, add --ignore-member"
              + " %x",
          describe(id), reasons.isEmpty() ? "it has no URL that could be tried" : reasons, id);
    }
  }

  private List<Url> urlsOf(long id) {
    return watched.stream().filter(each -> each.id == id).map(each -> each.address.url()).toList();
  }

  private void requireKnownUrls(List<String> urls) {
    for (var url : ignored.urls) {
      if (!urls.contains(url)) {
        throw MoveException.usage(
            "--ignore-url must be one of %s, not \"%s\"".formatted(String.join(", ", urls), url));
      }
    }
  }

  private void requireKnownMembers() {
    for (var word : ignored.members) {
      if (word.isEmpty() || names.keySet().stream().filter(id -> isNamed(id, word)).count() != 1) {
        throw MoveException.usage(
            "--ignore-member must be the name or the id of exactly one of %s, not \"%s\""
                .formatted(
                    names.keySet().stream().map(this::describe).collect(Collectors.joining(", ")),
                    word));
      }
    }
  }

  /// Encodes the members as entries for `Following.Source.addresses`, each with a URL, an id and a
  /// name. A repeated cut-over needs these entries, because it cannot ask a stopped etcd for its
  /// members.
  public List<String> encode() {
    var entries = new ArrayList<String>();
    names.forEach((id, name) -> {
      var urls = urlsOf(id);
      (urls.isEmpty() ? List.of(NO_URL) : urls)
          .forEach(url -> entries.add("%s %x %s".formatted(url, id, name)));
    });
    return entries;
  }

  /// Restores the members from the result of [#encode], or from the plain URLs that version 0.7.0
  /// stored.
  public void restore(List<String> entries) {
    for (var entry : entries) {
      var words = (entry.contains(" ") ? entry : entry + " 0 ").split(" ", 3);
      long id = Long.parseUnsignedLong(words[1], 16);
      names.put(id, words[2]);
      Url.parse(words[0]).ifPresent(url -> watch(new OldAddress(url, migration), id));
    }
    // The ignored URLs cannot be validated here, because the command that began the cut-over did
    // not store all URLs that it knew.
    requireKnownMembers();
  }

  @Override
  public void close() {
    watched.forEach(each -> each.address.close());
  }
}
