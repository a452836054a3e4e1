package io.quorate.base;

import java.util.Locale;

/// A way in which an operator's action would widen access or lose data. A command refuses such an
/// action, unless the operator names the risk in `--accept`.
public enum Risk {
  /// The risk that access becomes open: the source of the data demands a login or a certificate,
  /// and the target does not.
  OPEN_ACCESS,

  /// The risk that the users, passwords or permissions of the target differ from those of the
  /// source.
  OTHER_USERS,

  /// The risk that remains when a check of access rights or of data could not run.
  UNCHECKED,

  /// The risk of losing the keys of etcd's v2 API, which are not migrated.
  V2_KEYS,

  /// The risk that ZooKeeper's data files lack writes that were acknowledged.
  MISSING_WRITES,

  /// The risk of losing znodes with a TTL: ZooKeeper deletes them, unless it is configured to
  /// support them.
  TTL_ZNODES,

  /// The risk that an interrupted upload destroys the file that it replaces on the remote storage.
  IN_PLACE_UPLOAD;

  /// The error message with which a command refuses a step that has this risk.
  ///
  /// @param finding one or more sentences, without the last full stop
  public String refusal(String finding) {
    return "%s. To continue all the same, add --accept %s".formatted(finding, this);
  }

  /// Returns the name of the risk as the operator writes it on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
