package io.quorate.api.connection;

import io.quorate.api.quorate.GroupRevision;
import io.quorate.api.quorate.ReadVersionResponse;
import java.util.Collection;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The text form of a read version: the cluster's id in hexadecimal, and `,NAME:NUMBER:REVISION`
/// for each group.
public final class ReadVersionText {
  private static final Pattern GROUP =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]*):([0-9]{1,9}):([1-9][0-9]*)");

  private ReadVersionText() {}

  public static String of(long cluster, Collection<GroupRevision> groups) {
    var text = new StringBuilder(Long.toHexString(cluster));
    for (var each : groups) {
      text.append(',').append(each.getGroup());
      text.append(':').append(each.getNumber()).append(':').append(each.getRevision());
    }
    return text.toString();
  }

  /// Returns the response that has a read version with this text.
  ///
  /// @throws IllegalArgumentException if the text is not a read version
  public static ReadVersionResponse parse(String text) {
    var parts = text.strip().split(",", -1);
    var version = ReadVersionResponse.newBuilder();
    var names = new TreeSet<String>();
    try {
      version.getHeaderBuilder().setClusterId(Long.parseUnsignedLong(parts[0], 16));
      for (int i = 1; i < parts.length; i++) {
        var group = GROUP.matcher(parts[i]);
        if (!group.matches() || !names.add(group.group(1))) {
          throw invalid(text);
        }
        version
            .addGroupsBuilder()
            .setGroup(group.group(1))
            .setNumber(Integer.parseInt(group.group(2)))
            .setRevision(Long.parseLong(group.group(3)));
      }
    } catch (NumberFormatException e) {
      throw invalid(text);
    }
    if (names.isEmpty()) {
      throw invalid(text);
    }
    return version.build();
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(
        "a read version looks like 5f3a9c,east:2:810,west:3:77, not \"%s\"".formatted(text));
  }
}
