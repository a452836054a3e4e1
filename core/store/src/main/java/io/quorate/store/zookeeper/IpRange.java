package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The range of addresses that an ACL entry with the scheme `ip` matches.
///
/// @param address 4 or 16 bytes
/// @param bits how many leading bits must be equal
record IpRange(Bytes address, int bits) {
  private static final Pattern DECIMAL = Pattern.compile("[0-9]{1,3}");
  private static final Pattern HEXADECIMAL = Pattern.compile("[0-9a-fA-F]{1,4}");
  private static final int V4_BYTES = 4;
  private static final int V6_BYTES = 16;

  /// Parses an address with an optional mask, such as `10.0.0.0/8`; null if it is not valid.
  static @Nullable IpRange parse(Bytes id) {
    var parts = id.toUtf8().split("/", 2);
    var address = parts[0].contains(":") ? version6(parts[0]) : version4(parts[0]);
    if (address == null || (parts.length > 1 && !DECIMAL.matcher(parts[1]).matches())) {
      return null;
    }
    int all = Byte.SIZE * address.length();
    int bits = parts.length > 1 ? Integer.parseInt(parts[1]) : all;
    return bits <= all ? new IpRange(address, bits) : null;
  }

  private static @Nullable Bytes version4(String text) {
    var out = new WireWriter(V4_BYTES);
    for (var part : text.split("\\.", -1)) {
      if (!DECIMAL.matcher(part).matches() || Integer.parseInt(part) > 255) {
        return null;
      }
      out.u8(Integer.parseInt(part));
    }
    return out.length() == V4_BYTES ? out.toBytes() : null;
  }

  private static @Nullable Bytes version6(String text) {
    var halves = text.split("::", 2);
    var head = groups(halves[0]);
    var tail = halves.length > 1 ? groups(halves[1]) : Bytes.EMPTY;
    if (head == null || tail == null) {
      return null;
    }
    int zeros = V6_BYTES - head.length() - tail.length();
    boolean fits = halves.length > 1 ? zeros > 0 : zeros == 0;
    return fits ? head.concat(Bytes.of(new byte[zeros])).concat(tail) : null;
  }

  private static @Nullable Bytes groups(String text) {
    var out = new WireWriter(V6_BYTES);
    for (var group : text.isEmpty() ? new String[0] : text.split(":", -1)) {
      if (!HEXADECIMAL.matcher(group).matches()) {
        return null;
      }
      int value = Integer.parseInt(group, 16);
      out.u8(value >> Byte.SIZE);
      out.u8(value);
    }
    return out.toBytes();
  }

  boolean contains(Bytes other) {
    if (other.length() != address.length()) {
      return false;
    }
    for (int i = 0; i * Byte.SIZE < bits; i++) {
      int mask = (0xff00 >> Math.min(Byte.SIZE, bits - i * Byte.SIZE)) & 0xff;
      if (((address.at(i) ^ other.at(i)) & mask) != 0) {
        return false;
      }
    }
    return true;
  }
}
