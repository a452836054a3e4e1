package io.quorate.spring;

import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/// Converts a [Date] and its subclasses for SQL without loss. JPA fills a field of the type `Date`
/// with these subclasses, and a [Timestamp] has nanoseconds.
@SuppressWarnings("JavaUtilDate")
final class Dates {
  static final List<Class<? extends Date>> CLASSES =
      List.of(Date.class, java.sql.Date.class, Time.class, Timestamp.class);

  private Dates() {}

  static Instant instantOf(Date date) {
    return date instanceof Timestamp exact
        ? exact.toInstant()
        : Instant.ofEpochMilli(date.getTime());
  }

  static String write(Date date) {
    return date.getClass().getName() + " " + instantOf(date);
  }

  static Date read(String text) {
    var parts = text.split(" ", 2);
    var instant = Instant.parse(parts[parts.length - 1]);
    return switch (parts[0]) {
      case "java.util.Date" -> Date.from(instant);
      case "java.sql.Date" -> new java.sql.Date(instant.toEpochMilli());
      case "java.sql.Time" -> new Time(instant.toEpochMilli());
      case "java.sql.Timestamp" -> Timestamp.from(instant);
      default -> throw new IllegalArgumentException("not a date of the JDK: " + text);
    };
  }
}
