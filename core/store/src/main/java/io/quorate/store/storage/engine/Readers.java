package io.quorate.store.storage.engine;

import io.quorate.replica.ports.Worker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The workers that read from engines. They are separate, so that neither a short read nor a write
/// waits for a long read.
///
/// @param lookups the workers that read single keys and small ranges, and fetch the keys that
///   commands need; there is at least one
/// @param pages the worker for reads that take a few milliseconds, such as a page of a list
/// @param scans the workers for the long reads of clients; there is at least one
/// @param preparer prepares commands that scan many keys. Its tasks take turns, see
///   [Worker#endStep]
/// @param background reads history, images and hashes, and fills caches
public record Readers(
    List<Worker> lookups, Worker pages, List<Worker> scans, Worker preparer, Worker background) {
  /// Returns readers that use a single worker for all kinds of reads.
  public static Readers of(Worker all) {
    return new Readers(List.of(all), all, List.of(all), all, all);
  }

  /// The same workers in a rotated order, so that different groups prefer different workers.
  public Readers rotated(int by) {
    return new Readers(rotated(lookups, by), pages, rotated(scans, by), preparer, background);
  }

  private static List<Worker> rotated(List<Worker> workers, int by) {
    var rotated = new ArrayList<>(workers);
    Collections.rotate(rotated, by);
    return List.copyOf(rotated);
  }
}
