package io.quorate.cli.demo;

import com.google.gson.JsonObject;
import io.quorate.cli.local.LocalCluster;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Screen;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description = "Shows what Quorate can do, on a temporary cluster.",
    subcommands = DemoCommand.BankDemo.class)
public final class DemoCommand extends CommandGroup {
  @Command(
      name = "bank",
      description = {
        "Moves money between accounts in three groups: one with Multi-Paxos, one with Raft and one"
            + " with Zab.",
        "Each transfer is a transaction across two groups. First the group raft switches to Zab."
            + " Then a node is killed, and later started again. All accounts are read regularly in"
            + " one transaction, to check that their sum never changes."
      },
      exitCodeList = {
        "0:the sum was always correct",
        "1:it was not, or the demo failed",
        "2:wrong usage"
      })
  static final class BankDemo extends BaseCommand {
    private static final int MIN_SECONDS = 6;
    private static final int MAX_SECONDS = 3_600;
    private static final int MAX_CLIENTS = 64;
    private static final long PAUSE_MILLIS = 500;

    @Mixin Output output = new Output();

    @Option(
        names = "--seconds",
        paramLabel = "N",
        defaultValue = "20",
        description = "How long money is moved, 6 to 3600 (default: ${DEFAULT-VALUE}).")
    int seconds;

    @Option(
        names = "--clients",
        paramLabel = "N",
        defaultValue = "4",
        description = "Clients that move money, 1 to 64 (default: ${DEFAULT-VALUE}).")
    int clients;

    private int checks;
    private int wrong;
    private String event = "all nodes run";

    /// Whether a signal is ending the demo.
    private volatile boolean isStopping;

    @Override
    public Integer call() throws IOException, InterruptedException {
      if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
        throw new UsageException("--seconds must be from 6 to 3600, not " + seconds);
      } else if (clients < 1 || clients > MAX_CLIENTS) {
        throw new UsageException("--clients must be from 1 to 64, not " + clients);
      }
      output.note("starting three nodes");
      var parent = Path.of(System.getProperty("java.io.tmpdir"));
      try (var cluster = new LocalCluster(LocalCluster.ofThisBuild(), "raft", parent);
          var bank = new Bank(cluster.addresses())) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> isStopping = true));
        output.note("creating three groups with ten accounts each");
        bank.open();
        run(cluster, bank);
        printResult(bank);
        return wrong == 0 ? 0 : 1;
      }
    }

    private void printResult(Bank bank) {
      output.result(
          Json.object("transfers", bank.transfers(), "checks", checks, "wrong", wrong),
          "%s transfers; the sum was correct in %s of %s checks"
              .formatted(bank.transfers(), checks - wrong, checks));
    }

    private void run(LocalCluster cluster, Bank bank) throws IOException, InterruptedException {
      var workers = new ArrayList<Thread>();
      for (int i = 0; i < clients; i++) {
        workers.add(Thread.ofPlatform().daemon().name("bank-client-" + i).start(bank::work));
      }
      var screen = output.screen();
      long start = System.nanoTime();
      int killed = -1;
      boolean isSwitched = false;
      boolean isBack = false;
      // The loop continues past the demo's duration until the killed node has been restarted,
      // because a slow check may have used up that time.
      for (double now = 0; now < seconds || !isBack; now = (System.nanoTime() - start) / 1e9) {
        if (!isSwitched && now >= seconds / 6.0) {
          isSwitched = true;
          bank.switchProtocol("raft", "zab");
          event = String.format(Locale.ROOT, "group raft switched to Zab after %.0f s", now);
        } else if (killed < 0 && now >= seconds / 3.0) {
          killed = cluster.awaitLeader();
          cluster.kill(killed);
          event = String.format(Locale.ROOT, "node n%d was killed after %.0f s", killed + 1, now);
        } else if (killed >= 0 && !isBack && now >= seconds * 2 / 3.0) {
          isBack = true;
          cluster.start(killed);
          event += String.format(Locale.ROOT, " and started again after %.0f s", now);
        }
        check(bank, now, screen);
        Thread.sleep(PAUSE_MILLIS);
      }
      bank.stopWork();
      for (var worker : workers) {
        worker.join();
      }
      check(bank, (System.nanoTime() - start) / 1e9, screen);
    }

    private JsonObject json(Bank bank, double now, Map<String, Integer> sums, boolean isCorrect) {
      var object = new JsonObject();
      object.addProperty("seconds", Math.round(now));
      object.addProperty("event", event);
      object.addProperty("transfers", bank.transfers());
      object.addProperty("conflicts", bank.conflicts());
      var money = new JsonObject();
      sums.forEach(money::addProperty);
      object.add("money", money);
      object.addProperty("correct", isCorrect);
      return object;
    }

    private void check(Bank bank, double now, Screen screen) throws InterruptedException {
      Map<String, Integer> sums;
      try {
        sums = bank.audit();
      } catch (QuorateException e) {
        // Ctrl-C also ends the nodes, perhaps before the shutdown hook runs
        Thread.sleep(PAUSE_MILLIS);
        if (!isStopping) {
          output.note("quorate: a check got no answer: " + e.getMessage());
        }
        return;
      }
      checks++;
      int sum = sums.values().stream().mapToInt(Integer::intValue).sum();
      boolean isCorrect = sum == bank.total();
      wrong += isCorrect ? 0 : 1;
      var verdict = isCorrect ? "correct" : "WRONG, expected " + bank.total();
      var progress =
          String.format(
              Locale.ROOT,
              "%3.0f s  %d transfers (%d conflicts, tried again)",
              now,
              bank.transfers(),
              bank.conflicts());
      if (output.isJson()) {
        output.json(json(bank, now, sums, isCorrect));
        return;
      } else if (!Terminal.isInteractive()) {
        output.line("%s; %s; sum %s %s".formatted(progress, event, sum, verdict));
        return;
      }
      var table = new Table("GROUP", "MONEY");
      sums.forEach(table::row);
      table.row("sum", sum);
      var lines = new ArrayList<>(table.lines());
      lines.addAll(List.of("", "The sum is %s.".formatted(verdict), progress, event));
      screen.show(lines);
    }
  }
}
