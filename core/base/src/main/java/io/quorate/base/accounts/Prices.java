package io.quorate.base.accounts;

/// The memory and the work that clients cost a node. Work is estimated from counts instead of being
/// timed, because with timing, a pause of the node loop would be charged to whichever caller was
/// being served. One unit of work is about a microsecond of the loop.
public final class Prices {
  /// The memory of a connection, without its calls.
  public static final long CONNECTION_BYTES = 8 << 10;

  /// The memory of a call, without its request and its responses.
  public static final long CALL_BYTES = 3 << 10;

  /// A response up to this size is never refused or delayed for lack of memory, because its call
  /// was already admitted. A stream may also buffer this much without counting it.
  public static final int SMALL_RESPONSE_BYTES = 2 << 10;

  /// The memory of a stream, without its requests and its counted responses.
  public static final long STREAM_BYTES = CALL_BYTES + SMALL_RESPONSE_BYTES;

  /// The memory of a lease or a session, on each replica.
  public static final long LEASE_BYTES = 400;

  /// The estimated work of decoding a call that is then refused, or that opens a stream. It is
  /// higher than the price of a served call, because that price does not include the transport's
  /// work.
  public static final long DECODING = 50;

  private static final long CALL = 10;
  private static final long BYTES_PER_UNIT = 512;

  private Prices() {}

  /// The units of work for a message of this size: a call, a request of a stream, or a response to
  /// a watcher.
  public static long of(long bytes) {
    return CALL + bytes / BYTES_PER_UNIT;
  }
}
