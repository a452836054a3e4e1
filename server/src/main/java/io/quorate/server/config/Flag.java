package io.quorate.server.config;

/// A flag of the server.
///
/// @param fallback the default, written as a user would write it
record Flag<T>(String name, FlagType<T> type, String fallback, String help) {
  /// The two lines of this flag in the help.
  String describe() {
    return "  --%s %s%n        %s%s%n"
        .formatted(
            name,
            type.placeholder(),
            help,
            fallback.isEmpty() ? "" : " (default %s)".formatted(fallback));
  }
}
