package io.quorate.node.peers;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// Which groups existed at some point of the log of `default`. Numbers are never reused, so a group
/// that is missing here is deleted for good. Nodes tell each other this, because a node's own
/// directory may lag for long.
///
/// @param lastNumber the highest number that a group has had
/// @param numbers the groups that existed, with `default`
public record KnownGroups(int lastNumber, SortedSet<Integer> numbers) {
  /// The view in which no group is deleted.
  public static final KnownGroups NONE = new KnownGroups(0, new TreeSet<>());

  public static final Codec<KnownGroups> CODEC = Codec.of(KnownGroups::write, KnownGroups::read);

  public KnownGroups {
    numbers = Collections.unmodifiableSortedSet(new TreeSet<>(numbers));
  }

  public boolean isDeleted(int number) {
    return number <= lastNumber && !numbers.contains(number);
  }

  /// The number of groups that are deleted.
  public int deletions() {
    return lastNumber - numbers.size();
  }

  /// Merges two views. The result knows the deletions of both.
  public KnownGroups with(KnownGroups other) {
    var both = new TreeSet<>(numbers);
    both.addAll(other.numbers);
    both.removeIf(number -> isDeleted(number) || other.isDeleted(number));
    return new KnownGroups(Math.max(lastNumber, other.lastNumber), both);
  }

  private void write(WireWriter out) {
    out.u32(lastNumber);
    out.varint(numbers.size());
    numbers.forEach(out::u32);
  }

  private static KnownGroups read(WireReader in) throws MalformedException {
    int lastNumber = in.u32();
    var numbers = new TreeSet<Integer>();
    for (int left = in.size(Integer.BYTES); left > 0; left--) {
      numbers.add(in.u32());
    }
    return new KnownGroups(lastNumber, numbers);
  }
}
