package io.quorate.base;

import java.util.Locale;

/// A way in which a step would widen access or lose data. A command refuses such a step, unless the
/// operator names the risk in `--accept`.
public enum Risk {
  /// The source demands a login or a certificate, and the target does not.
  OPEN_ACCESS,

  /// The users, passwords or permissions of the target may differ from those of the source.
  OTHER_USERS,

  /// A check of access or data could not run.
  UNCHECKED,

  /// etcd has keys of its v2 API, which do not move.
  V2_KEYS,

  /// ZooKeeper's files lack acknowledged writes.
  MISSING_WRITES,

  /// ZooKeeper deletes znodes with a TTL, unless it has a setting for them.
  TTL_ZNODES,

  /// An interrupted upload to this remote can destroy the file that it replaces.
  IN_PLACE_UPLOAD;

  /// The error message with which a command refuses a step that has this risk.
  ///
  /// @param finding one or more sentences, without the last full stop
  public String refusal(String finding) {
    return "%s. To continue all the same, add --accept %s".formatted(finding, this);
  }

  /// The name on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
