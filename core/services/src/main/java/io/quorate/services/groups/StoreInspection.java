package io.quorate.services.groups;

import static java.util.Objects.requireNonNull;

import io.quorate.journal.DamageException;
import io.quorate.node.Node;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.replica.ports.StateMachine.Stored;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Directory;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.groups.GroupEngines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.values.ValueLog;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the stores of a node at its start, and changes no file. See [Node.StateMachines#inspect].
final class StoreInspection {
  private final GroupEngines others;

  private StoreInspection(GroupEngines others) {
    this.others = others;
  }

  static Map<Integer, Stored> run(
      Engines ofDefault, GroupEngines ofOthers, long node, Map<Integer, String> directories)
      throws DamageException {
    var inspection = new StoreInspection(ofOthers.toRead());
    var found = new TreeMap<Integer, Stored>();
    var own = requireNonNull(directories.get(Node.DEFAULT_GROUP));
    try (var engine = ofDefault.openToRead(own)) {
      var stored = describe("store/" + own, engine != null, engine);
      found.put(Node.DEFAULT_GROUP, stored);
      if (engine != null) {
        inspection.requireUnbegunGroups(engine, node, directories);
      } else if (ofDefault.list().stream().anyMatch(other -> !other.equals(own))) {
        throw replaced(stored);
      } else if (inspection.others.exists()) {
        // The store of `default` is created before that of any other group, so it cannot be missing
        // while another group's store exists.
        throw stored.mismatch("is empty");
      }
      for (var each : directories.entrySet()) {
        if (each.getKey() != Node.DEFAULT_GROUP) {
          found.put(each.getKey(), inspection.ofBegunGroup(each.getKey(), each.getValue()));
        }
      }
    } finally {
      inspection.others.close();
    }
    return found;
  }

  /// Returns the error for a group whose stored state, as the journal names it, is missing, while a
  /// different state of that group exists. Without this error, the replica would begin empty, and
  /// delete the other state as a leftover.
  private static DamageException replaced(Stored stored) {
    return new DamageException(
        ("the journal names a state in %s that is missing, and its group has another one. So the"
                + " journal or that database is an older copy")
            .formatted(stored.database()));
  }

  private Stored ofBegunGroup(int group, String directory) throws DamageException {
    var stored = ofGroup(group, directory);
    var present = others.of(group).list();
    if (!present.isEmpty() && !present.contains(directory)) {
      throw replaced(stored);
    }
    return stored;
  }

  /// Checks the stores of groups that the journal does not know yet. The groups of a restored
  /// cluster have data before the journal knows them.
  private void requireUnbegunGroups(EngineView ofDefault, long node, Map<Integer, String> begun)
      throws DamageException {
    var plan = Directory.PLAN.get(ofDefault, ClusterPlan.NONE);
    for (var entry : Directory.GROUPS.get(ofDefault, GroupDirectory.EMPTY).withReplicas()) {
      var own = plan.confirmed(entry).memberOn(node);
      if (own != null && own.era() == 1 && !begun.containsKey(entry.number())) {
        ofGroup(entry.number(), JournalHistory.FIRST_DIRECTORY)
            .requireOrigin(entry.firstEra().origin());
      }
    }
  }

  private Stored ofGroup(int group, String directory) {
    try (var engine = others.of(group).openToRead(directory)) {
      return describe(others.databaseOf(group, directory), others.exists(), engine);
    }
  }

  private static Stored describe(String database, boolean exists, @Nullable Engine engine) {
    if (engine == null || !Meta.isClaimed(engine)) {
      return new Stored(database, exists, Durable.NOTHING, 0);
    }
    ValueLog.requireFiles(engine);
    return new Stored(database, exists, Meta.applied(engine), Meta.origin(engine));
  }
}
