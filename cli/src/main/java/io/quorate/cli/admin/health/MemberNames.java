package io.quorate.cli.admin.health;

import io.quorate.cli.output.Text;
import io.quorate.client.Member;
import io.quorate.server.config.UsageException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// Finds and describes members in the way that users name them: by name, or by hexadecimal ID.
public final class MemberNames {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,19}");

  /// Orders names so that n2 comes before n10.
  public static final Comparator<String> ORDER =
      Comparator.comparing((String name) ->
          NUMBER
              .matcher(name)
              .replaceAll(digits -> "0".repeat(19 - digits.group().length()) + digits.group()));

  private MemberNames() {}

  /// Returns the member that the user has named, by name or by ID.
  ///
  /// @throws UsageException unless exactly one member matches
  public static Member find(List<Member> members, String typed) {
    var id = typed.replaceFirst("^(0[xX])?0*", "");
    var found =
        members.stream()
            .filter(each ->
                (!typed.isEmpty() && each.name().equals(typed))
                    || Text.id(each.nodeId()).equalsIgnoreCase(id))
            .toList();
    if (found.isEmpty()) {
      boolean hasNameless = members.stream().anyMatch(each -> each.name().isEmpty());
      throw new UsageException(
          "no member has the name or ID \"%s\": see quorate member list%s"
              .formatted(
                  typed, hasNameless ? "; a member that has never started has only an ID" : ""));
    } else if (found.size() > 1) {
      var ids = found.stream().map(each -> Text.id(each.nodeId())).toList();
      throw new UsageException(
          "%s members are called \"%s\": use one of the IDs %s"
              .formatted(found.size(), typed, String.join(", ", ids)));
    }
    return found.getFirst();
  }

  /// The member's name, or its ID if it has never started.
  public static String nameOrId(Member member) {
    return member.name().isEmpty() ? Text.id(member.nodeId()) : member.name();
  }

  /// Describes a member by name and ID, such as `n1 (8e9e05c52164694d)`. A member that has never
  /// started is described by its ID alone.
  public static String describe(Member member) {
    var id = Text.id(member.nodeId());
    return member.name().isEmpty() ? id : "%s (%s)".formatted(member.name(), id);
  }
}
