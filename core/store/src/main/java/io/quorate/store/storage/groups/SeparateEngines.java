package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Folder;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The separate engines of a node's large groups. Only one migration runs at a time, because a
/// second one could take the free disk space that the first one needs. Thread-safe.
///
/// A group that shrinks keeps its engine.
final class SeparateEngines {
  private final Engines engines;
  private final GroupEngines.Limits limits;
  private final Consumer<String> log;

  /// The names of the separate engines' directories on the disk; null until they are first needed.
  private @Nullable Set<String> names;

  private volatile boolean isMigrating;
  private volatile boolean isFull;

  SeparateEngines(Engines engines, GroupEngines.Limits limits, Consumer<String> log) {
    this.log = log;
    this.engines = engines;
    this.limits = limits;
  }

  GroupEngines.Limits limits() {
    return limits;
  }

  /// Logs a line about the migration of a directory to its separate engine.
  ///
  /// @param event what happens to the migration
  void log(Location location, String event) {
    log.accept(
        "the migration of a large group to the database groups/%s %s"
            .formatted(location.separateName(), event));
  }

  synchronized boolean exists(Location location) {
    return names().contains(location.separateName());
  }

  private Set<String> names() {
    if (names == null) {
      names = new TreeSet<>(engines.list());
      names.removeIf(name -> !name.startsWith(Location.SEPARATE_NAMES));
      isFull = names.size() >= limits.maxSeparate();
    }
    return names;
  }

  private synchronized void setExists(Location location, boolean exists) {
    if (exists) {
      names().add(location.separateName());
    } else {
      names().remove(location.separateName());
    }
    isFull = names().size() >= limits.maxSeparate();
  }

  /// Opens an existing engine. An empty engine counts as damage, because a store on it would delete
  /// the group's value files.
  Engine open(Location location, BiFunction<Engines, String, @Nullable Engine> opener) {
    var engine = exists(location) ? opener.apply(engines, location.separateName()) : null;
    if (engine != null) {
      try (var records = engine.cursor(Engine.Family.META, Bytes.EMPTY, null)) {
        if (records.isValid()) {
          return engine;
        }
      }
      engine.close();
    }
    throw EngineException.damage(
        "the database groups/%s is missing or empty".formatted(location.separateName()));
  }

  /// Creates an empty engine, and first deletes an old one at this location. An old one may be left
  /// if the shared engine, which had its marker, was lost.
  private Engine create(Location location) {
    if (exists(location)) {
      engines.delete(location.separateName());
    }
    setExists(location, true);
    return engines.open(location.separateName());
  }

  Folder replaceFiles(Location location) {
    create(location).close();
    return engines.replaceFiles(location.separateName());
  }

  void delete(Location location) {
    engines.delete(location.separateName());
    setExists(location, false);
  }

  boolean isFull() {
    return isFull;
  }

  boolean admitsMigration() {
    return !isMigrating && !isFull;
  }

  /// Records that a migration is running, and returns the empty engine that it will fill.
  Engine beginMigration(Location location) {
    isMigrating = true;
    return create(location);
  }

  void endMigration() {
    isMigrating = false;
  }
}
