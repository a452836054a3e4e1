package io.quorate.store.storage.mvcc;

import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;

/// Iterates over the sessions and their answers in an engine: first all sessions, then all answers.
/// Initially before the first one.
public final class StoredSessions implements AutoCloseable {
  /// Receives sessions and answers.
  public interface Sink {
    void session(long id, SessionState state);

    void answer(long session, long number, Settled answer);
  }

  private final EngineView.Cursor cursor;
  private boolean begun;

  public StoredSessions(EngineView view) {
    cursor = view.cursor(Family.META, Layout.META_SESSIONS, Layout.META_ANSWERS_END);
  }

  /// Passes on everything that is stored.
  public static void read(EngineView view, Sink sink) {
    try (var stored = new StoredSessions(view)) {
      while (stored.next()) {
        stored.pass(sink);
      }
    }
  }

  /// @return false at the end, also when called again
  public boolean next() {
    if (begun && cursor.isValid()) {
      cursor.next();
    }
    begun = true;
    return cursor.isValid();
  }

  /// Passes on the current item.
  public void pass(Sink sink) {
    var entry = cursor.key();
    if (Layout.isAnswer(entry)) {
      sink.answer(Layout.session(entry), Layout.sequence(entry), Meta.answer(cursor.value()));
    } else {
      sink.session(Layout.session(entry), Meta.session(cursor.value()));
    }
  }

  @Override
  public void close() {
    cursor.close();
  }
}
