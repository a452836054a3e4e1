package io.quorate.simulation.checks;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import java.util.ArrayList;
import java.util.List;

/// Decodes journal frames independently of the journal's own code, for the checks.
public final class JournalFrames {
  // These constants are the types of the items that a replica writes into journal frames.
  public static final int RECORD = 1;
  public static final int FETCHED = 3;
  public static final int ERA_START = 4;
  public static final int INSTALLED = 5;
  public static final int CHECKPOINT = 6;
  public static final int DELETED = 7;

  private static final int HEAD = 52;
  private static final int SECTOR = 4096;
  private static final int MAGIC = 0x5146524d;

  /// Receives an item of a frame.
  public interface Visitor {
    void item(int group, int type, Bytes content) throws MalformedException;
  }

  private JournalFrames() {}

  /// The position of a complete frame in its segment, in bytes.
  public record Place(int offset, int length) {}

  /// Locates the complete frames in a journal segment, from its start up to the first gap.
  public static List<Place> of(long segment, Bytes content) {
    var places = new ArrayList<Place>();
    try {
      for (int at = SECTOR; at + HEAD <= content.length(); ) {
        var in = new WireReader(content.slice(at, HEAD));
        boolean isFrame = in.u32() == MAGIC;
        int length = HEAD + in.u32();
        in.u64();
        if (!isFrame || in.u64() != segment || in.u64() != at) {
          break;
        }
        places.add(new Place(at, length));
        at += (length + SECTOR - 1) / SECTOR * SECTOR;
      }
    } catch (MalformedException e) {
      throw unreadable(e);
    }
    return places;
  }

  /// Returns the size of a journal frame in bytes, including its header.
  public static int length(Bytes frame) {
    try {
      return HEAD + new WireReader(frame.from(4)).u32();
    } catch (MalformedException e) {
      throw unreadable(e);
    }
  }

  /// Passes the items of a frame to a consumer.
  public static void forEach(Bytes frame, Visitor visitor) {
    try {
      var in = new WireReader(frame.slice(HEAD, length(frame) - HEAD));
      while (in.remaining() > 0) {
        int group = (int) in.count();
        int type = in.u8();
        visitor.item(group, type, in.raw(in.u32()));
      }
    } catch (MalformedException e) {
      throw unreadable(e);
    }
  }

  private static ViolationException unreadable(MalformedException e) {
    return new ViolationException("journal", "a frame that cannot be read: " + e.getMessage());
  }
}
