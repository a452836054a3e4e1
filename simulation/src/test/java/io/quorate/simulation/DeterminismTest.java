package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.settings.Protocols;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.Trace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The same seed gives exactly the same run in any process (C15).
///
/// Another process has other identity hash codes and another order of `Map.of` and `Set.of`. Here
/// it also has another locale with other digits, another time zone, another charset and another
/// garbage collector.
@Tag("slow")
@Tag("sweeps")
class DeterminismTest {
  private static final boolean IS_FULL = Variants.isFull();
  private static final List<Long> SEEDS = IS_FULL ? List.of(1L, 2L, 3L) : List.of(1L);

  /// One line per seed, with the length and the hash of its trace.
  private static List<String> traces() throws NoSuchAlgorithmException {
    var traces = new ArrayList<String>();
    for (long seed : SEEDS) {
      for (var protocol : Protocols.names()) {
        traces.add(trace(Plan.of(seed, Protocols.named(protocol))));
      }
      traces.add(trace(Plan.of(seed, Plan.protocolOf(seed), Plan.Part.values())));
    }
    return traces;
  }

  private static String trace(Plan plan) throws NoSuchAlgorithmException {
    var hash = MessageDigest.getInstance("SHA-256");
    long[] lines = new long[1];
    var report =
        Simulation.run(
            plan,
            Trace.to(line -> {
              lines[0]++;
              hash.update(line.getBytes(StandardCharsets.UTF_8));
              hash.update((byte) '\n');
            }));
    return "%s %s %s %s %s %s"
        .formatted(
            plan.protocol().name(),
            plan.seed(),
            lines[0],
            HexFormat.of().formatHex(hash.digest()),
            report.events(),
            report.coverage());
  }

  /// The main method of the other process.
  public static void main(String[] args) throws NoSuchAlgorithmException {
    // Proves that locale and time zone differ.
    System.out.println(String.format("%d", 42) + " " + TimeZone.getDefault().getID());
    traces().forEach(System.out::println);
  }

  private static Process anotherProcess(String... options) throws IOException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(
        List.of(
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            System.getProperty("java.class.path"),
            DeterminismTest.class.getName()));
    var builder = new ProcessBuilder(command);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(Map.of("LC_ALL", "C", "TZ", "Asia/Kathmandu"));
    return builder.start();
  }

  private static List<String> linesOf(Process process) throws IOException, InterruptedException {
    try (var reader = process.inputReader(StandardCharsets.UTF_8)) {
      var lines = reader.lines().toList();
      assertThat(process.waitFor()).isZero();
      return lines;
    }
  }

  @Test
  void traceIsEqualInAnotherProcess()
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    var process =
        anotherProcess(
            "-Dfull=" + IS_FULL,
            "-Duser.language=ar",
            "-Duser.country=EG",
            "-Duser.timezone=Asia/Kathmandu",
            "-Dfile.encoding=UTF-8",
            "-Dstdout.encoding=UTF-8",
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:hashCode=2",
            // A short run ends before the optimizing compiler pays off.
            "-XX:TieredStopAtLevel=" + (IS_FULL ? 4 : 1),
            "-XX:+UseParallelGC");
    var here = traces();
    var other = linesOf(process);
    assertThat(other.getFirst()).isEqualTo("٤٢ Asia/Kathmandu");
    assertThat(other.subList(1, other.size())).isEqualTo(here);
  }
}
