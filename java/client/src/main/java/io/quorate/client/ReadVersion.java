package io.quorate.client;

import io.quorate.api.connection.ReadVersionText;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.client.core.recipes.GroupVersion;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One moment of several groups: a revision for each. [QuorateClient#readVersion] returns one, and
/// [QuorateClient#at] reads it.
///
/// No node keeps anything for a read version. It can be stored as [text][#toString] and passed to
/// other processes, and it works until one of its revisions is compacted.
public final class ReadVersion {
  private final String text;
  private final NavigableMap<String, GroupVersion> groups;

  ReadVersion(ReadVersionResponse version) {
    this.text = ReadVersionText.of(version.getHeader().getClusterId(), version.getGroupsList());
    this.groups = GroupVersion.allOf(version);
  }

  /// Returns the read version with this text.
  ///
  /// @throws IllegalArgumentException if the text is not from [#toString]
  public static ReadVersion parse(String text) {
    return new ReadVersion(ReadVersionText.parse(text));
  }

  /// Returns the names of the groups, in order.
  public Set<String> groups() {
    return Collections.unmodifiableSet(groups.keySet());
  }

  /// Returns the revision of one of the [#groups].
  public long revision(String group) {
    return of(group).revision();
  }

  GroupVersion of(String group) {
    var version = groups.get(group);
    if (version == null) {
      throw new IllegalArgumentException(
          "the read version %s lacks group %s".formatted(text, group));
    }
    return version;
  }

  Map<String, GroupVersion> byGroup() {
    return groups;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReadVersion version && groups.equals(version.groups);
  }

  @Override
  public int hashCode() {
    return groups.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
