package io.quorate.server.rpc;

import io.netty.buffer.ByteBuf;
import io.quorate.api.connection.ClientMark;

/// Looks at the SETTINGS frame that follows a client's preface (RFC 9113, sections 3.4 and 6.5).
/// Consumes no bytes.
final class ClientSettings {
  private static final int PREFACE_BYTES = 24;
  private static final int FIRST_SETTING = PREFACE_BYTES + 9;
  private static final int SETTING_BYTES = 6;
  private static final int MAX_HEADER_LIST_SIZE = 6;

  /// The most bytes of settings that are examined. The rest of a longer frame is ignored.
  private static final int MOST_BYTES = 32 * SETTING_BYTES;

  private ClientSettings() {}

  static boolean haveArrived(ByteBuf in) {
    return in.readableBytes() >= FIRST_SETTING && in.readableBytes() >= end(in);
  }

  /// Whether the client's HTTP/2 settings contain the [ClientMark], which identifies Quorate's own
  /// client. Call this only after [#haveArrived] has returned true.
  static boolean areMarked(ByteBuf in) {
    for (int at = FIRST_SETTING; at + SETTING_BYTES <= end(in); at += SETTING_BYTES) {
      int index = in.readerIndex() + at;
      if (in.getUnsignedShort(index) == MAX_HEADER_LIST_SIZE) {
        return in.getInt(index + Short.BYTES) == ClientMark.HEADER_LIST_BYTES;
      }
    }
    return false;
  }

  private static int end(ByteBuf in) {
    return FIRST_SETTING
        + Math.min(in.getUnsignedMedium(in.readerIndex() + PREFACE_BYTES), MOST_BYTES);
  }
}
