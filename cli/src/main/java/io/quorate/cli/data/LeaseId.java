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
          text.replaceFirst("^0[xX]", ""), 16); // ZooKeeper's clients log an ID with the prefix 0x
    } catch (NumberFormatException e) {
      throw new CommandLine.TypeConversionException(
          "\"%s\" is not a lease ID (expected hexadecimal, as printed by \"quorate lease list\")"
              .formatted(text));
    }
  }
}
