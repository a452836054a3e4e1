package io.quorate.store.storage.groups;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A view of the keys with a prefix. The caller sees them without that prefix.
class PartView implements EngineView {
  private final EngineView view;
  final Bytes prefix;

  PartView(EngineView view, Bytes prefix) {
    this.view = view;
    this.prefix = prefix;
  }

  @Override
  public @Nullable Bytes get(Engine.Family family, Bytes key) {
    return view.get(family, prefix.concat(key));
  }

  @Override
  public List<@Nullable Bytes> getAll(Engine.Family family, List<Bytes> keys) {
    return view.getAll(family, keys.stream().map(prefix::concat).toList());
  }

  @Override
  public Cursor cursor(Engine.Family family, Bytes from, @Nullable Bytes to) {
    return new PartCursor(view.cursor(family, prefix.concat(from), endOf(to)), prefix);
  }

  @Override
  public Cursor scan(Engine.Family family, Bytes from, @Nullable Bytes to) {
    return new PartCursor(view.scan(family, prefix.concat(from), endOf(to)), prefix);
  }

  private Bytes endOf(@Nullable Bytes to) {
    return to == null ? after(prefix) : prefix.concat(to);
  }

  /// The first key beyond all keys with a prefix.
  static Bytes after(Bytes prefix) {
    return requireNonNull(prefix.endOfPrefix(), "no key follows the prefix");
  }

  private record PartCursor(EngineView.Cursor cursor, Bytes prefix) implements EngineView.Cursor {
    @Override
    public boolean isValid() {
      return cursor.isValid();
    }

    @Override
    public Bytes key() {
      return cursor.key().from(prefix.length());
    }

    @Override
    public Bytes value() {
      return cursor.value();
    }

    @Override
    public void next() {
      cursor.next();
    }

    @Override
    public void seek(Bytes key) {
      cursor.seek(prefix.concat(key));
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
