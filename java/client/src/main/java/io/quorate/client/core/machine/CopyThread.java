package io.quorate.client.core.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The interface through which the core uses the thread and the temporary files of a machine's
/// copy.
public interface CopyThread {
  /// Runs work on the copy's thread, after all earlier work. Called on the client's event loop.
  void execute(Runnable work);

  /// Runs an action on the client's event loop, after all earlier actions. Called on the copy's
  /// thread.
  void onLoop(Runnable action);

  /// Creates a temporary file. Must be called only on the copy's thread.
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
