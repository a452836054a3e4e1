package io.quorate.services.rpc;

import io.quorate.api.connection.Headers;
import io.quorate.api.errors.WriteLimits;

/// The id of a session as clients know it: three hexadecimal numbers, separated by hyphens.
///
/// @param origin the cluster id, with its lower bits flipped by the session's random *salt*. So no
///   other cluster gives out the same session id, even if it has the same cluster id
/// @param group the number of the group
/// @param number the session's id in the group's store

public record SessionId(long origin, long group, long number) {
  public static final int SALT_BITS = 40;

  /// Whether a cluster with this id may have opened the session.
  public boolean mayBeOf(long cluster) {
    return (origin ^ cluster) >>> SALT_BITS == 0;
  }

  /// Parses the id of a session from its text form.
  ///
  /// @throws IllegalArgumentException with a message for the client if it is not valid
  public static SessionId parse(String text) {
    var trimmed = text.strip();
    int first = trimmed.indexOf('-');
    int second = trimmed.indexOf('-', first + 1);
    if (second > 0) {
      try {
        var id =
            new SessionId(
                hex(trimmed, 0, first),
                hex(trimmed, first + 1, second),
                hex(trimmed, second + 1, trimmed.length()));
        if (id.number > 0) {
          return id;
        }
      } catch (NumberFormatException e) {
        // This exception is ignored, because the one thrown below reports the malformed id.
      }
    }
    throw new IllegalArgumentException("\"%s\" is not the id of a session".formatted(text));
  }

  private static long hex(String text, int from, int to) {
    return Long.parseUnsignedLong(text, from, to, 16);
  }

  @Override
  public String toString() {
    return String.join(
        "-", Long.toHexString(origin), Long.toHexString(group), Long.toHexString(number));
  }

  /// The place of a request in a session.
  ///
  /// @param number the request's number, from 1
  /// @param acknowledged the request number up to which the client needs no more answers
  public record Sequence(SessionId session, long number, long acknowledged) {

    /// The highest request number that a client may acknowledge. The limit keeps the numbers of a
    /// session's unacknowledged requests below [Long#MAX_VALUE].
    private static final long MAX_ACKNOWLEDGED =
        Long.MAX_VALUE - WriteLimits.MAX_UNACKNOWLEDGED - 1;

    /// Parses the place of a request in its session from the value of the request's metadata.
    ///
    /// @throws IllegalArgumentException with a message for the client if the value is not valid
    public static Sequence parse(String text) {
      int first = text.indexOf('/');
      int second = text.indexOf('/', first + 1);
      if (first < 0) {
        throw malformed(text);
      }
      return of(
          SessionId.parse(text.substring(0, first)),
          whole(text, first + 1, second < 0 ? text.length() : second),
          second < 0 ? 0 : whole(text, second + 1, text.length()));
    }

    /// Creates a sequence after checking the request's number and the acknowledged number.
    ///
    /// @throws IllegalArgumentException with a message for the client if the numbers are not valid
    public static Sequence of(SessionId session, long number, long acknowledged) {
      if (acknowledged < 0 || acknowledged > MAX_ACKNOWLEDGED) {
        throw new IllegalArgumentException(
            "an acknowledged number must be from 0 to %s, not %s"
                .formatted(MAX_ACKNOWLEDGED, acknowledged));
      } else if (number <= acknowledged) {
        throw new IllegalArgumentException(
            "the number of a request must be greater than the acknowledged one, but %s is not greater than %s"
                .formatted(number, acknowledged));
      }
      return new Sequence(session, number, acknowledged);
    }

    private static long whole(String text, int from, int to) {
      try {
        return Long.parseLong(text, from, to, 10);
      } catch (NumberFormatException e) {
        throw malformed(text);
      }
    }

    private static IllegalArgumentException malformed(String text) {
      return new IllegalArgumentException(
          "%s must be SESSION/NUMBER or SESSION/NUMBER/ACKNOWLEDGED, such as 2a-1-5/8/7, not \"%s\""
              .formatted(Headers.SESSION, text));
    }
  }
}
