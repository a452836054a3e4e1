package io.quorate.cli.data;

import picocli.CommandLine;

/// Parses the ID of a lease.
public final class LeaseId implements CommandLine.ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    return parse(text);
  }

  public static long parse(String text) {
    try {
      return Long.parseUnsignedLong(
          // the prefix 0x is accepted, because ZooKeeper's clients log ids with it
          text.replaceFirst("^0[xX]", ""), 16);
    } catch (NumberFormatException e) {
      throw new CommandLine.TypeConversionException(
          "\"%s\" is not a lease ID (expected hexadecimal, as printed by \"quorate lease list\")"
              .formatted(text));
    }
  }
}
