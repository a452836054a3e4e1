package io.quorate.cli.data;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.StopLatch;
import io.quorate.client.LeaseListener;
import io.quorate.client.LeaseStatus;
import io.quorate.client.QuorateException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lease",
    description = "Manages leases, which delete their keys when they expire. IDs are hexadecimal.",
    subcommands = {
      LeaseCommand.Grant.class,
      LeaseCommand.Revoke.class,
      LeaseCommand.KeepAlive.class,
      LeaseCommand.TimeToLive.class,
      LeaseCommand.ListAll.class
    })
public final class LeaseCommand extends CommandGroup {
  private static JsonObject json(long id, long seconds) {
    return Json.object("id", Text.id(id), "ttl", seconds);
  }

  @Command(
      name = "grant",
      description = "Grants a lease.",
      exitCodeList = {"0:granted", "1:failed", "2:wrong usage"})
  static final class Grant extends ClusterCommand {

    @Parameters(
        index = "0",
        paramLabel = "TTL",
        description = "Time to live in seconds. The server enforces a minimum.")
    long seconds;

    @Option(
        names = "--id",
        paramLabel = "ID",
        converter = LeaseId.class,
        description = "ID of the lease, hexadecimal (default: chosen by the server).")
    long id;

    @Override
    public Integer call() {
      try (var client = cluster.connect()) {
        var granted = client.leases().grant(seconds, id);
        if (output.isJson()) {
          output.json(json(granted.id(), granted.seconds()));
        } else {
          var table = new Table("LEASE", "TTL");
          table.row(Text.id(granted.id()), granted.seconds());
          output.table(table);
        }
        return 0;
      }
    }
  }

  @Command(
      name = "revoke",
      description = "Revokes a lease, and deletes the keys attached to it.",
      exitCodeList = {"0:revoked", "1:failed, or the lease does not exist", "2:wrong usage"})
  static final class Revoke extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "ID", converter = LeaseId.class)
    long id;

    @Override
    public Integer call() {
      try (var client = cluster.connect()) {
        client.leases().revoke(id);
        output.result(Json.object("id", Text.id(id)), "revoked lease " + Text.id(id));
        return 0;
      }
    }
  }

  @Command(
      name = "keep-alive",
      description = {
        "Renews a lease every third of its TTL until interrupted.",
        "The lease is not revoked then; it expires after its TTL."
      },
      exitCodeList = {
        "0:interrupted, or renewed with --once",
        "1:failed, or the lease does not exist any more",
        "2:wrong usage"
      })
  static final class KeepAlive extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "ID", converter = LeaseId.class)
    long id;

    @Option(names = "--once", description = "Renew the lease once, and exit.")
    boolean once;

    @Override
    public Integer call() throws InterruptedException {
      try (var client = cluster.connect()) {
        if (once) {
          print(client.leases().renew(id));
          return 0;
        }
        var latch = new StopLatch();
        try (var _ = client.leases().keepAlive(id, new Printer(latch))) {
          return latch.await();
        }
      }
    }

    private void print(long seconds) {
      output.result(
          json(id, seconds), "lease %s kept alive, TTL %s".formatted(Text.id(id), seconds));
    }

    private final class Printer implements LeaseListener {
      private final StopLatch latch;

      Printer(StopLatch latch) {
        this.latch = latch;
      }

      @Override
      public void onRenewal(long seconds) {
        print(seconds);
      }

      @Override
      public void onInterruption(QuorateException failure) {
        output.note(failure.getMessage() + "; reconnecting");
      }

      @Override
      public void onEnd(QuorateException failure) {
        latch.fail(failure);
      }
    }
  }

  @Command(
      name = "timetolive",
      description = "Shows the remaining time of a lease.",
      exitCodeList = {
        "0:the lease exists",
        "1:failed, or the lease does not exist",
        "2:wrong usage"
      })
  static final class TimeToLive extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "ID", converter = LeaseId.class)
    long id;

    @Option(names = "--keys", description = "Also print the attached keys.")
    boolean keys;

    @Override
    public Integer call() {
      try (var client = cluster.connect()) {
        var status = client.leases().status(id, keys);
        if (output.isJson()) {
          output.json(json(status));
        } else {
          print(status);
        }
        return 0;
      }
    }

    private void print(LeaseStatus status) {
      var table = new Table("LEASE", "TTL", "REMAINING");
      table.row(Text.id(status.id()), status.granted(), status.remaining());
      output.table(table);
      if (keys) {
        var attached = new Table("KEY");
        status.keys().forEach(key -> attached.row(Text.cell(key)));
        output.line("");
        output.table(attached);
      }
    }

    private JsonObject json(LeaseStatus status) {
      var object = LeaseCommand.json(status.id(), status.granted());
      object.addProperty("remaining", status.remaining());
      if (keys) {
        object.add(
            "keys",
            Json.array(
                status.keys(),
                key -> {
                  var each = new JsonObject();
                  Json.put(each, "key", key);
                  return each;
                }));
      }
      return object;
    }
  }

  @Command(
      name = "list",
      description = "Lists all leases.",
      exitCodeList = {"0:listed, even if there are none", "1:failed", "2:wrong usage"})
  static final class ListAll extends ClusterCommand {

    @Override
    public Integer call() {
      try (var client = cluster.connect()) {
        var ids = client.leases().list().stream().map(Text::id).toList();
        if (output.isJson()) {
          output.json(Json.object("leases", Json.array(ids, JsonPrimitive::new)));
        } else {
          var table = new Table("LEASE");
          ids.forEach(table::row);
          output.table(table);
        }
        return 0;
      }
    }
  }
}
