package io.quorate.client.core.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The port for the thread of a copy, and for its temporary files.
public interface CopyThread {
  /// Runs work on the thread, after all earlier work. The loop calls it.
  void execute(Runnable work);

  /// Runs an action on the loop, after all earlier ones. The thread calls it.
  void onLoop(Runnable action);

  /// Only the thread calls it.
  TemporaryFile newFile() throws IOException;

  /// Ends the thread after all earlier work. Later work is dropped.
  void end();

  /// Holds a snapshot on its way to or from the store. It is written once, and then read once.
  interface TemporaryFile {
    OutputStream output();

    /// Reads the file from the start. Called after all writing has ended.
    InputStream input() throws IOException;

    void delete();
  }
}
