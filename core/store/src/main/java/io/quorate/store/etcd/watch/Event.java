package io.quorate.store.etcd.watch;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.storage.mvcc.KeyValues;
import org.jspecify.annotations.Nullable;

/// A change of a key as watchers receive it: an encoded `mvccpb.Event`, which is encoded once for
/// all watchers. Not thread-safe.
public final class Event {
  private static final int TYPE = 1;
  private static final int KEY_VALUE = 2;
  private static final int PREVIOUS = 3;
  private static final int DELETE = 1;

  private final long revision;
  private final boolean isDelete;
  private final Bytes keyValue;
  private final @Nullable Bytes previous;

  private @Nullable Bytes alone;
  private @Nullable Bytes withPrevious;

  /// Creates the event of one change.
  ///
  /// @param keyValue the encoded `mvccpb.KeyValue`
  /// @param previous the key-value of the key before this revision; null if the key did not exist,
  ///   or if it is not needed
  Event(long revision, boolean isDelete, Bytes keyValue, @Nullable Bytes previous) {
    this.revision = revision;
    this.isDelete = isDelete;
    this.keyValue = keyValue;
    this.previous = previous;
  }

  /// Decodes an `mvccpb.Event`. This reverses [#encoded].
  public static Event decode(long revision, Bytes encoded) throws MalformedException {
    boolean isDelete = false;
    var keyValue = Bytes.EMPTY;
    Bytes previous = null;
    for (var in = new ProtoReader(encoded); in.next(); ) {
      if (in.numberField() == TYPE) {
        isDelete = in.number() == DELETE;
      } else if (in.bytesField() == KEY_VALUE) {
        keyValue = in.bytes();
      } else if (in.bytesField() == PREVIOUS) {
        previous = in.bytes();
      }
    }
    return new Event(revision, isDelete, keyValue, previous);
  }

  public long revision() {
    return revision;
  }

  public boolean isDelete() {
    return isDelete;
  }

  public Bytes key() {
    return KeyValues.key(keyValue);
  }

  /// The create revision of the key; 0 for a delete.
  public long createRevision() {
    return KeyValues.ofStored(keyValue).create();
  }

  /// Returns the size of this event in memory, in bytes.
  public int size() {
    return keyValue.length() + (previous == null ? 0 : previous.length());
  }

  /// The size of the previous value, without its key; 0 if there is none.
  public int previousValueBytes() {
    return previous == null ? 0 : KeyValues.value(previous).length();
  }

  /// The encoded `mvccpb.Event`.
  ///
  /// @param previousToo whether to include the previous key-value, if it was read
  public Bytes encoded(boolean previousToo) {
    if (!previousToo || previous == null) {
      if (alone == null) {
        alone = encode(null);
      }
      return alone;
    }
    if (withPrevious == null) {
      withPrevious = encode(previous);
    }
    return withPrevious;
  }

  private Bytes encode(@Nullable Bytes before) {
    int type = isDelete ? DELETE : 0;
    long size =
        ProtoWriter.sizeOfNumber(type)
            + ProtoWriter.sizeOfMessage(keyValue.length())
            + (before == null ? 0 : ProtoWriter.sizeOfMessage(before.length()));
    var out = new ProtoWriter((int) size);
    out.number(TYPE, type);
    out.message(KEY_VALUE, keyValue);
    if (before != null) {
      out.message(PREVIOUS, before);
    }
    return out.done();
  }
}
