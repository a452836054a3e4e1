package io.quorate.move.calls;

import io.quorate.store.cluster.directory.GroupEntry;

/// Messages that tell the operator whether etcd or Quorate serves, and what to do next.
public final class Serving {
  private Serving() {}

  /// The message for a pause that is still active after its cut-over has ended, for example after
  /// an undo that could not reach etcd.
  public static String describeLeftPause(Target target) {
    return "etcd refuses writes, because an earlier cut-over has paused it: repeat the cut-over, or run quorate move undo --keep-copy%s."
        .formatted(GroupEntry.option(target.group()));
  }

  public static String describe(Target target) {
    var option = GroupEntry.option(target.group());
    if (!target.isLoaded()) {
      return "This command has changed nothing.";
    }
    return switch (target.state().phase()) {
      case NONE -> "Nothing has moved: the group %s follows no etcd.".formatted(target.group());
      case COPYING ->
          "etcd serves. The copy is incomplete, and quorate move follow%s continues it."
              .formatted(option);
      case FOLLOWING -> "etcd serves, and Quorate does not.";
      case PAUSED ->
          "A cut-over has begun: etcd may refuse writes, and Quorate does not serve. If it has ended, repeat it, or run quorate move undo%s."
              .formatted(option);
      case STOPPING ->
          "A cut-over is stopping etcd, and neither side takes writes. If it has ended, repeat it, or run quorate move undo%s and start etcd."
              .formatted(option);
      case OPEN -> "Quorate serves. Never start the old etcd again.";
    };
  }
}
