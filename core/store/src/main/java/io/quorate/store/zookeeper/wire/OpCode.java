package io.quorate.store.zookeeper.wire;

/// The opcodes of ZooKeeper's requests, and of the transactions in ZooKeeper's log.
public final class OpCode {
  public static final int CREATE = 1;
  public static final int DELETE = 2;
  public static final int EXISTS = 3;
  public static final int GET_DATA = 4;
  public static final int SET_DATA = 5;
  public static final int GET_ACL = 6;
  public static final int SET_ACL = 7;
  public static final int GET_CHILDREN = 8;
  public static final int SYNC = 9;
  public static final int PING = 11;
  public static final int GET_CHILDREN_WITH_STAT = 12;
  public static final int CHECK = 13;
  public static final int MULTI = 14;
  public static final int CREATE_WITH_STAT = 15;
  public static final int RECONFIG = 16;
  public static final int CHECK_WATCHES = 17;
  public static final int REMOVE_WATCHES = 18;
  public static final int CREATE_CONTAINER = 19;
  public static final int DELETE_CONTAINER = 20;
  public static final int CREATE_TTL = 21;
  public static final int MULTI_READ = 22;
  public static final int AUTH = 100;
  public static final int SET_WATCHES = 101;
  public static final int SASL = 102;
  public static final int GET_EPHEMERALS = 103;
  public static final int COUNT_DESCENDANTS = 104;
  public static final int SET_ALL_WATCHES = 105;
  public static final int ADD_WATCH = 106;
  public static final int WHO_AM_I = 107;
  public static final int ERROR = -1;
  public static final int CLOSE_SESSION = -11;

  private OpCode() {}
}
