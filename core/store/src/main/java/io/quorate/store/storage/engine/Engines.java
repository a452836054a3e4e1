package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The port that opens and deletes engines, each in a directory of its own.
public interface Engines {
  /// Opens the engine in a directory in its last durable state, or creates an empty one.
  ///
  /// @throws EngineException if the engine cannot be read or is in use
  Engine open(String directory);

  /// Opens the engine in a directory only for reads, and changes no file. It must be closed before
  /// [#open].
  ///
  /// @return null if the directory holds no engine
  @Nullable Engine openToRead(String directory);

  /// Deletes a directory durably. Its engine has to be closed. Does nothing if there is no such
  /// directory.
  void delete(String directory);

  /// Deletes a closed engine's own files, but keeps the files of its [Engine#folder].
  ///
  /// @return where to write the files of an [Engine.Export]. The engine then opens with their state
  Folder replaceFiles(String directory);

  /// Lists the directories of all engines, in order. A new directory may be missing until its
  /// engine's first write.
  List<String> list();

  /// Whether a client may put a key of this length now. Very long keys take memory for as long as
  /// they are stored. Commands in the log are applied regardless. Any thread may ask.
  ///
  /// @param isOwn tells whether a stored key belongs to the client's group, given the key's
  ///   directory and its first four bytes
  default boolean admitsKey(int length, BiPredicate<String, Bytes> isOwn) {
    return true;
  }
}
