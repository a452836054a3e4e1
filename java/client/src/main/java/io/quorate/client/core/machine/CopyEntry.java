package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import java.util.OptionalLong;

/// The value of the key with which a running copy of a machine registers itself.
///
/// @param version the highest version of the machine that the copy's code supports; 0 if the value
///   is unreadable
/// @param host its host and process; empty if the value is unreadable or lacks them
/// @param behindAt its position while it lags; empty while it keeps up with the log
record CopyEntry(String type, int version, String host, OptionalLong behindAt) {
  CopyEntry with(OptionalLong position) {
    return new CopyEntry(type, version, host, position);
  }

  ByteString encode() {
    var fields = new Fields().with("type", type).with("version", version).with("host", host);
    behindAt.ifPresent(position -> fields.with("behind-at", position));
    return fields.encode();
  }

  static CopyEntry decode(ByteString value) {
    var in = Fields.of(value);
    try {
      var behindAt =
          in.text("behind-at").isEmpty()
              ? OptionalLong.empty()
              : OptionalLong.of(in.number("behind-at"));
      return new CopyEntry(in.text("type"), in.count("version"), in.text("host"), behindAt);
    } catch (NumberFormatException e) {
      return new CopyEntry(in.text("type"), 0, "", OptionalLong.empty());
    }
  }
}
