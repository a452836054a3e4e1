package io.quorate.cli.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.LockStatus;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "locks",
    description = "Lists the locks that are held, or takes one away from its holder.",
    exitCodeList = {"0:done", "1:failed, or no client holds the lock to break", "2:wrong usage"})
public final class LocksCommand extends ClusterCommand {

  @Option(
      names = "--break",
      paramLabel = "NAME",
      description =
          "Take this lock away from its holder, whose guarded operations fail from then on. The"
              + " next client in the queue gets the lock.")
  @Nullable String broken;

  @Override
  public Integer call() {
    try (var client = cluster.connect()) {
      var locks = client.locks();
      if (broken != null) {
        return breakLock(client, locks);
      }
      var array = new JsonArray();
      var table = new Table("NAME", "MODE", "HOLDER", "TOKEN", "WAITERS", "TIME LEFT");
      for (var lock : locks) {
        var rest = remaining(client, lock);
        array.add(json(lock, rest));
        table.row(
            Text.cell(ByteSequence.of(lock.name())),
            lock.isShared() ? "read" : "write",
            Text.cell(ByteSequence.of(lock.owner())),
            lock.token(),
            lock.waiters(),
            rest.isPresent() ? rest.getAsLong() + " s" : "unknown");
      }
      if (output.isJson()) {
        output.json(Json.object("locks", array));
      } else if (locks.isEmpty()) {
        output.line("no lock is held");
      } else {
        output.table(table);
      }
      return 0;
    }
  }

  /// Breaks the named lock by taking it away from its holder. A read lock is taken from all its
  /// holders.
  private int breakLock(QuorateClient client, List<LockStatus> locks) {
    boolean isBroken = false;
    for (var lock : locks) {
      if (lock.name().equals(broken) && client.breakLock(lock)) {
        isBroken = true;
        if (output.isJson()) {
          output.json(json(lock, OptionalLong.empty()));
        } else {
          var holder = Text.cell(ByteSequence.of(lock.owner()));
          output.line("took lock %s away from %s".formatted(lock.name(), holder));
        }
      }
    }
    if (!isBroken) {
      output.note("quorate: no client holds lock \"%s\"".formatted(Objects.requireNonNull(broken)));
    }
    return isBroken ? 0 : 1;
  }

  /// Returns the remaining time of a lock's lease, or nothing if the lease has just ended.
  private static OptionalLong remaining(QuorateClient client, LockStatus lock) {
    try {
      return OptionalLong.of(Math.max(0, client.leases().status(lock.lease(), false).remaining()));
    } catch (QuorateException.Refused e) {
      return OptionalLong.empty();
    }
  }

  private static JsonObject json(LockStatus lock, OptionalLong rest) {
    var object = new JsonObject();
    object.addProperty("name", lock.name());
    object.addProperty("mode", lock.isShared() ? "read" : "write");
    object.addProperty("holder", lock.owner());
    object.addProperty("token", lock.token());
    object.addProperty("waiters", lock.waiters());
    object.addProperty("lease", Text.id(lock.lease()));
    rest.ifPresent(seconds -> object.addProperty("remaining", seconds));
    return object;
  }
}
