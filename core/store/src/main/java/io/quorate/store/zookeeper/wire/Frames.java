package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// The framing of ZooKeeper's protocol. A frame is a length of four bytes, followed by that many
/// bytes of content.
public final class Frames {
  private Frames() {}

  /// Splits a sequence of complete frames into their contents, which share the array of the
  /// argument.
  public static List<Bytes> split(Bytes frames) throws MalformedException {
    var in = new WireReader(frames);
    var contents = new ArrayList<Bytes>();
    while (in.remaining() > 0) {
      contents.add(in.raw(in.u32()));
    }
    return contents;
  }

  /// Begins a frame.
  ///
  /// @return its position, for [#end]
  public static int begin(WireWriter out) {
    out.u32(0);
    return out.length() - Integer.BYTES;
  }

  public static void end(WireWriter out, int position) {
    out.u32At(position, out.length() - position - Integer.BYTES);
  }

  /// Counts the frames in a sequence that this node has encoded itself.
  public static int count(Bytes frames) {
    int count = 0;
    for (var in = frames.asByteBuffer(); in.hasRemaining(); count++) {
      int length = in.getInt();
      in.position(in.position() + length);
    }
    return count;
  }
}
