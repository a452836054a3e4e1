package io.quorate.store.state.snapshot;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.storage.CopySource;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.spans.SpanCopy;
import io.quorate.store.storage.values.StoredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An image that contains a store in its on-disk form. Its receiver only writes files, and need not
/// look at a value or build an index.
///
/// The content of all [pieces][PieceChain], joined, is: 03, the feature level, and the last applied
/// entry. Then come these items, in this order. None is split between pieces.
///
/// | kind | item |
/// | --- | --- |
/// | 01 | the number of a value file, and its next bytes |
/// | 02, 03, 04 | key and value of an entry of `REV`, `IDX` or `META`, in the order of the keys |
/// | 05 | in place of all entries: the name of one of the engine's own files, and its next bytes |
/// | 06 | a span: see [SpanCopy] |
/// | 00 | the end |
public final class BulkImage extends EngineImage {
  static final int VERSION = 3;
  static final int END = 0;
  static final int FILE = 1;
  static final int FIRST_FAMILY = 2;
  static final int ENGINE_FILE = 5;
  static final int SPAN = 6;
  static final List<Family> FAMILIES = List.of(Family.REV, Family.IDX, Family.META);

  private final StoredState state;
  private final Durable at;
  private final SpanCopy.Writer spans;
  private Engine.@Nullable Export engineFiles;
  private final PieceChain chain = new PieceChain();
  private boolean hasBegun;

  /// The column family whose entries are being added, as an index into [#FAMILIES]. It is past the
  /// end of that list if no further entries follow.
  private int family;

  private EngineView.@Nullable Cursor entries;

  public BulkImage(CopySource source) {
    super(source.snapshot());
    this.spans = source.spans();
    this.engineFiles = source.files();
    this.state = new StoredState(snapshot);
    this.at = Meta.applied(snapshot);
    require(at.appliedCommands() == 0, "the engine contains a part of an entry: %s", at);
  }

  @Override
  public Durable at() {
    return at;
  }

  @Override
  public synchronized @Nullable Bytes next(int bytes) {
    if (chain.hasEnded() || isClosed()) {
      return null;
    }
    var out = chain.begin(bytes);
    if (!hasBegun) {
      hasBegun = true;
      out.u8(VERSION);
      out.varint(Meta.featureLevel(snapshot));
      Meta.APPLIED_CODEC.write(at, out);
    }
    if (addFilePart(out, bytes) || addEngineFilePart(out, bytes)) {
      return chain.end(out, false);
    }
    boolean isLast;
    do {
      isLast = !addEntryOrSpan(out);
    } while (!isLast && out.length() < bytes);
    if (isLast) {
      out.u8(END);
    }
    return chain.end(out, isLast);
  }

  private boolean addFilePart(WireWriter out, int bytes) {
    var part = state.nextPart(bytes);
    if (part != null) {
      out.u8(FILE);
      out.varint(part.file());
      out.varint(part.bytes().stream().mapToLong(Bytes::length).sum());
      part.bytes().forEach(out::raw);
    }
    return part != null;
  }

  /// Adds the next part of the engine's own files; returns false if there is none. If a value file
  /// is damaged, the image contains the engine's entries instead of its files, because only the
  /// entries show whether the damage is in a live value.
  private boolean addEngineFilePart(WireWriter out, int bytes) {
    var part = engineFiles != null && state.isIntact() ? engineFiles.next(bytes) : null;
    if (part == null) {
      closeEngineFiles();
      return false;
    }
    out.u8(ENGINE_FILE);
    out.string(part.name());
    out.bytes(part.bytes());
    family = FAMILIES.size();
    return true;
  }

  /// Adds the next engine entry to the image or, after the last entry, the next span.
  ///
  /// @return false if all entries and spans have been added
  private boolean addEntryOrSpan(WireWriter out) {
    if (family < FAMILIES.size()) {
      addEntry(out);
    } else if (spans.hasNext()) {
      out.u8(SPAN);
      spans.writeNext(out);
    } else {
      return false;
    }
    return true;
  }

  /// Adds the next entry of the current column family to the image, or moves on to the next family.
  private void addEntry(WireWriter out) {
    if (entries == null) {
      entries = state.entries().scan(FAMILIES.get(family), Bytes.EMPTY, null);
    }
    if (!entries.isValid()) {
      entries.close();
      entries = null;
      family++;
      return;
    }
    var key = entries.key();
    var value = entries.value();
    if (FAMILIES.get(family) == Family.REV) {
      state.check(key, value);
    }
    out.u8(FIRST_FAMILY + family);
    out.bytes(key);
    out.bytes(value);
    entries.next();
  }

  private void closeEngineFiles() {
    if (engineFiles != null) {
      engineFiles.close();
      engineFiles = null;
    }
  }

  @Override
  void closeCursors() {
    closeEngineFiles();
    if (entries != null) {
      entries.close();
    }
  }
}
