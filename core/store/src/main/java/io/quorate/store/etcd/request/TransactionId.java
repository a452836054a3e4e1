package io.quorate.store.etcd.request;

import io.quorate.base.Codec;
import java.util.Comparator;

/// Identifies a transaction across groups.
///
/// @param coordinator the number of the group that decides it
/// @param session the client's session in that group
/// @param number the number of the commit in the session
public record TransactionId(int coordinator, long session, long number)
    implements Comparable<TransactionId> {
  private static final Comparator<TransactionId> ORDER =
      Comparator.comparingInt(TransactionId::coordinator)
          .thenComparingLong(TransactionId::session)
          .thenComparingLong(TransactionId::number);

  public static final Codec<TransactionId> CODEC =
      Codec.of(
          (id, out) -> {
            out.u32(id.coordinator);
            out.u64(id.session);
            out.u64(id.number);
          },
          in -> new TransactionId(in.u32(), in.u64(), in.u64()));

  @Override
  public int compareTo(TransactionId other) {
    return ORDER.compare(this, other);
  }

  /// Parses what [#toString] returns.
  ///
  /// @throws IllegalArgumentException with a message for the user if it is not valid
  public static TransactionId parse(String text) {
    var parts = text.strip().split("-", -1);
    if (parts.length == 3) {
      try {
        return new TransactionId(
            Integer.parseUnsignedInt(parts[0], 16),
            Long.parseUnsignedLong(parts[1], 16),
            Long.parseUnsignedLong(parts[2], 16));
      } catch (NumberFormatException e) {
        // A part is not a valid hexadecimal number, so the IllegalArgumentException below is
        // thrown.
      }
    }
    throw new IllegalArgumentException("\"%s\" is not the id of a transaction".formatted(text));
  }

  /// Formats the id as three hexadecimal numbers, separated by hyphens.
  @Override
  public String toString() {
    return String.join(
        "-", Integer.toHexString(coordinator), Long.toHexString(session), Long.toHexString(number));
  }
}
