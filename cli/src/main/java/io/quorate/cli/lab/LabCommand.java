package io.quorate.cli.lab;

import static java.util.Objects.requireNonNullElse;

import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.TextFiles;
import io.quorate.cli.process.StopLatch;
import io.quorate.cli.sim.PlanOptions;
import io.quorate.simulation.lab.Scene;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate lab`: serves a page that shows the protocols at work in the simulator.
@Command(
    name = "lab",
    description = {
      "Shows Raft, Multi-Paxos and Zab at work, on a page for your browser.",
      "The real code runs in the simulator. Follow the course, or cause faults yourself.",
      "With --seed, it replays a run of quorate sim, and takes the same options for it."
    },
    exitCodeList = {
      "0:stopped by a signal, or saved",
      "1:the port is in use, or the file cannot be written",
      "2:wrong usage"
    })
public final class LabCommand extends BaseCommand {
  private static final int MAX_SECONDS = 1_000_000;
  private static final int MAX_PORT = 65_535;

  private static final List<String> OF_SEEDS =
      List.of(
          "--faults",
          "--keep",
          "--nodes",
          "--minutes",
          "--changes",
          "--transactions",
          "--users",
          "--machines",
          "--trees",
          "--placement",
          "--regions",
          "--local-reads",
          "--at");

  static final class SceneNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Scene.values()).map(Scene::id).iterator();
    }
  }

  @Option(
      names = "--scene",
      paramLabel = "NAME",
      completionCandidates = SceneNames.class,
      description =
          "The scene to begin with: ${COMPLETION-CANDIDATES} (default: copies, the first of the"
              + " course).")
  @Nullable String scene;

  @Option(names = "--seed", paramLabel = "N", description = "Replay this seed of quorate sim.")
  @Nullable Long seed;

  @Option(
      names = "--at",
      paramLabel = "SECONDS",
      description = "Begin at this virtual time of the seed's run (default: 0).")
  double at;

  @CommandLine.Mixin PlanOptions options = new PlanOptions();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port at 127.0.0.1 (default: a free one).")
  int port;

  @Option(
      names = "--save",
      paramLabel = "FILE",
      description =
          "Write the run as one HTML file that plays without Java, and exit. It replaces FILE.")
  @Nullable Path file;

  @Override
  public Integer call() throws IOException, InterruptedException {
    check();
    var programme = programme();
    var out = spec.commandLine().getOut();
    var target = file;
    if (target != null) {
      save(programme, target);
      out.println("saved " + target);
      return 0;
    }
    try (var server = LabServer.start(port, programme)) {
      out.printf("The lab is at %s%nPress Ctrl-C to stop.%n", server.url());
      out.flush();
      return new StopLatch().await();
    }
  }

  private void check() {
    options.check();
    var given = spec.commandLine().getParseResult();
    for (var option : OF_SEEDS) {
      if (seed == null && given.hasMatchedOption(option)) {
        throw new IllegalArgumentException(option + " needs --seed");
      }
    }
    if (seed != null && scene != null) {
      throw new IllegalArgumentException("--scene and --seed exclude each other: give only one");
    } else if (file != null && given.hasMatchedOption("--port")) {
      throw new IllegalArgumentException("--save starts no server: leave out --port");
    } else if (port < 0 || port > MAX_PORT) {
      throw new IllegalArgumentException("--port must be from 0 to 65535, not " + port);
    } else if (!(at >= 0 && at <= MAX_SECONDS)) {
      throw new IllegalArgumentException(
          "--at must be from 0 to %s seconds, not %s".formatted(MAX_SECONDS, at));
    }
  }

  private Programme programme() {
    var number = seed;
    if (number == null) {
      var first = scene == null ? Scene.course().getFirst() : Setups.scene(scene);
      if (options.protocol != null && !first.protocols().contains(options.protocol)) {
        throw new IllegalArgumentException(
            "the scene %s runs only with %s: leave out --protocol"
                .formatted(first.id(), first.protocols().getFirst()));
      }
      return new Programme.Scenes(first, requireNonNullElse(options.protocol, "raft"));
    }
    var plan = options.plan(number);
    return new Programme.Seed(plan, options.describe(plan, null), (long) (at * 1e6));
  }

  private static void save(Programme programme, Path file) throws IOException {
    var page = LabPage.standalone(programme.show(programme.opening()));
    try {
      TextFiles.write(file, page);
    } catch (IOException e) {
      throw new IOException("cannot write %s: %s".formatted(file, FileErrors.reason(file, e)), e);
    }
  }
}
