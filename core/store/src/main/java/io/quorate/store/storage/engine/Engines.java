package io.quorate.store.storage.engine;

import java.util.List;

/// Opens and deletes engines, each in a directory of its own: a port.
public interface Engines {
  /// Opens the engine in a directory in its last durable state, or creates an empty one.
  ///
  /// @throws EngineException if it cannot be read or is in use
  Engine open(String directory);

  /// Deletes a directory, whose engine has to be closed. Does nothing if there is no such
  /// directory.
  void delete(String directory);

  /// Deletes the own files of a closed engine, and keeps the files of its [Engine#folder].
  ///
  /// @return where to write the files of an [Engine.Export]. The engine then opens with their state
  Folder replaceFiles(String directory);

  /// All directories, in order.
  List<String> list();
}
