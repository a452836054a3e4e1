package io.quorate.client.core;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of calls. A view has no state, so a program can create any number of them.
///
/// @param namespace null if keys have no prefix
/// @param endpoint the index of the only endpoint to call, or [#ANY_ENDPOINT]
/// @param timeout nanoseconds that a call waits for an answer
/// @param retryFor nanoseconds for which endpoints are tried again
/// @param level the consistency level of reads; null if each request sets its own
/// @param writesOnce whether writes are numbered in a session
/// @param commitsEarly whether a commit across groups is answered as soon as all groups have voted
public record View(
    String group,
    @Nullable Namespace namespace,
    int endpoint,
    long timeout,
    long retryFor,
    @Nullable ReadLevel level,
    boolean writesOnce,
    boolean commitsEarly) {
  public static final String DEFAULT_GROUP = "default";
  public static final int ANY_ENDPOINT = -1;

  /// The pattern of valid group names. Other names are refused by the server, or cannot be sent as
  /// metadata.
  private static final Pattern GROUP_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  public static final View DEFAULT =
      new View(DEFAULT_GROUP, null, ANY_ENDPOINT, 10 * Loop.SECOND, 0, null, true, false);

  public View inGroup(String name) {
    if (name.equals(group)) {
      return this;
    } else if (!GROUP_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a group's name has letters, digits, dots, hyphens and underscores, not \"%s\""
              .formatted(name));
    }
    return new View(name, namespace, endpoint, timeout, retryFor, level, writesOnce, commitsEarly);
  }

  public View inside(@Nullable Namespace other) {
    return new View(group, other, endpoint, timeout, retryFor, level, writesOnce, commitsEarly);
  }

  public View only(int index) {
    return new View(group, namespace, index, timeout, retryFor, level, writesOnce, commitsEarly);
  }

  public View within(long nanos) {
    return new View(group, namespace, endpoint, nanos, retryFor, level, writesOnce, commitsEarly);
  }

  public View retryingFor(long nanos) {
    return new View(group, namespace, endpoint, timeout, nanos, level, writesOnce, commitsEarly);
  }

  public View reading(@Nullable ReadLevel other) {
    return new View(group, namespace, endpoint, timeout, retryFor, other, writesOnce, commitsEarly);
  }

  public View writingOnce(boolean isOn) {
    return new View(group, namespace, endpoint, timeout, retryFor, level, isOn, commitsEarly);
  }

  public View committingEarly() {
    return new View(group, namespace, endpoint, timeout, retryFor, level, writesOnce, true);
  }

  /// A view of the same group and namespace with default settings, for work that outlasts its
  /// caller.
  public View inBackground() {
    return new View(
        group, namespace, ANY_ENDPOINT, DEFAULT.timeout, 0, null, DEFAULT.writesOnce, false);
  }
}
