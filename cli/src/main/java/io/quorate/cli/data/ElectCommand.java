package io.quorate.cli.data;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.TypedText;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.StopLatch;
import io.quorate.cli.process.Supervisor;
import io.quorate.client.ByteSequence;
import io.quorate.client.Election;
import io.quorate.client.Election.Leader;
import io.quorate.client.ElectionListener;
import io.quorate.client.HeldLock;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "elect",
    description = {
      "Stands for election until interrupted, and prints when this process leads.",
      "If it loses the leadership, it stands again.",
      "With COMMAND, it runs COMMAND once as the leader instead, as quorate lock does."
    },
    exitCodeList = {
      "0:interrupted, or the reader of stdout has gone",
      "1:failed, or COMMAND lost the leadership",
      "2:wrong usage",
      "otherwise:the exit code of COMMAND"
    })
public final class ElectCommand extends ClusterCommand {
  @Mixin LockLease lease = new LockLease();

  @Parameters(index = "0", paramLabel = "NAME")
  String name = "";

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      arity = "0..1",
      description =
          "What others read about this process when it leads, such as its address (default: host"
              + " and process).")
  @Nullable String value;

  @Parameters(index = "2..*", paramLabel = "COMMAND", description = "Put VALUE and -- before it.")
  List<String> command = List.of();

  @Option(
      names = {"-l", "--listen"},
      description = "Do not stand for election, but print each leader.")
  boolean listen;

  @Override
  public Integer call() throws Exception {
    var duration = lease.duration();
    TypedText.requireValid("NAME", name);
    if (value != null) {
      TypedText.requireValid("VALUE", value);
    }
    checkCommand();
    try (var client = cluster.connect()) {
      var election = client.election(name, duration);
      var latch = new StopLatch();
      // this call fails if no node answers, or the group does not exist
      var current = election.leader();
      if (listen) {
        try (var observer = election.observe(leader -> print(leader, latch))) {
          return latch.await(observer::close);
        }
      }
      current.ifPresent(
          leader -> output.note("waiting for the end of %s".formatted(described(leader))));
      return value == null || command.isEmpty() ? stand(election, latch) : run(election, value);
    }
  }

  /// Checks that VALUE and `--` precede the command. Without VALUE, the command's first word would
  /// be taken as the value, and its second word would be run.
  private void checkCommand() {
    var typed = spec.commandLine().getParseResult().originalArgs();
    int afterDashes = typed.size() - typed.indexOf("--") - 1;
    if (!command.isEmpty() && (listen || afterDashes != command.size())) {
      throw new UsageException(
          "to run a command, use quorate elect NAME VALUE -- COMMAND, without --listen");
    } else if (command.isEmpty() && afterDashes == 1 && value != null && !value.startsWith("-")) {
      output.note(
          "quorate: warning: %s is read as VALUE. To run it, put VALUE before --."
              .formatted(value));
    }
    command.forEach(word -> TypedText.requireValid("each argument of COMMAND", word));
  }

  private int run(Election election, String candidate) throws IOException, InterruptedException {
    var supervisor =
        new Supervisor("the leadership of \"%s\"".formatted(name), lease.duration(), output::note);
    var elected = new LinkedBlockingQueue<HeldLock>();
    var listener =
        new Candidate() {
          @Override
          public void onElected(HeldLock leadership) {
            elected.add(leadership);
          }

          @Override
          public void onLost() {
            supervisor.onLost();
          }

          @Override
          public void onExit() {
            supervisor.onExit();
          }
        };
    try (var candidacy = election.stand(candidate, listener)) {
      var held = elected.take();
      return supervisor.run(command, name, held.token(), held::timeLeft, candidacy::close);
    }
  }

  private int stand(Election election, StopLatch latch) throws InterruptedException {
    var printer = new Printer(latch);
    var candidacy = value == null ? election.stand(printer) : election.stand(value, printer);
    try (candidacy) {
      return latch.await(candidacy::close);
    }
  }

  private static String described(Leader leader) {
    return "%s with token %s".formatted(Text.cell(ByteSequence.of(leader.value())), leader.token());
  }

  private void print(Optional<Leader> leader, StopLatch latch) {
    output.result(
        leader
            .map(each -> object("leader", each.token(), each.value()))
            .orElseGet(() -> object("none", null, null)),
        leader.map(each -> "leader " + described(each)).orElse("no leader"));
    stopIfClosed(latch);
  }

  private void stopIfClosed(StopLatch latch) {
    if (output.isClosed()) {
      latch.stop();
    }
  }

  private abstract class Candidate implements ElectionListener {
    @Override
    public void onFailure(QuorateException failure) {
      output.note("quorate: cannot stand for election, trying again: " + failure.getMessage());
    }
  }

  private final class Printer extends Candidate {
    private final StopLatch latch;

    Printer(StopLatch latch) {
      this.latch = latch;
    }

    @Override
    public void onElected(HeldLock leadership) {
      output.result(
          object("elected", leadership.token(), null),
          "leading %s with token %s".formatted(name, leadership.token()));
      stopIfClosed(latch);
    }

    @Override
    public void onLost() {
      output.result(
          object("lost", null, null), "lost the leadership of %s; standing again".formatted(name));
    }
  }

  private static JsonObject object(String type, @Nullable Long token, @Nullable String value) {
    var object = new JsonObject();
    object.addProperty("type", type);
    if (token != null) {
      object.addProperty("token", token);
    }
    if (value != null) {
      object.addProperty("value", value);
    }
    return object;
  }
}
