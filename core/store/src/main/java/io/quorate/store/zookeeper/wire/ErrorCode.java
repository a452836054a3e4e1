package io.quorate.store.zookeeper.wire;

import java.util.Arrays;

/// The errors of replies, with ZooKeeper's numbers.
public enum ErrorCode {
  OK(0),
  /// This operation of a multi was not tried, because an earlier operation has failed.
  NOT_TRIED(-2),
  /// A key of the tree has a value that no tree writes. Only a forged snapshot can cause this.
  DATA_INCONSISTENCY(-3),
  MALFORMED(-5),
  UNIMPLEMENTED(-6),
  BAD_ARGUMENTS(-8),
  NO_NODE(-101),
  NO_AUTH(-102),
  BAD_VERSION(-103),
  NO_CHILDREN_FOR_EPHEMERALS(-108),
  NODE_EXISTS(-110),
  NOT_EMPTY(-111),
  INVALID_ACL(-114),
  AUTH_FAILED(-115),
  NO_WATCHER(-121),
  RECONFIG_DISABLED(-123),
  SASL_REQUIRED(-124),
  QUOTA_EXCEEDED(-125);

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  /// Returns the error with ZooKeeper's number `number`, which must be the number of one of these
  /// constants.
  static ErrorCode of(int number) {
    return Arrays.stream(values()).filter(each -> each.number == number).findFirst().orElseThrow();
  }

  public int number() {
    return number;
  }
}
