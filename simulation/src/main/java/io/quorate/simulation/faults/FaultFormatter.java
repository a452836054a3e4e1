package io.quorate.simulation.faults;

import io.quorate.simulation.faults.Fault.Way;
import io.quorate.simulation.faults.Fault.Who;
import io.quorate.simulation.world.SimulatedNetwork;
import java.util.Locale;
import java.util.function.Function;

/// Describes a fault in a sentence.
///
/// @param names returns the name of the node that a fault strikes now
record FaultFormatter(Function<Who, String> names) {
  String of(Fault fault) {
    return switch (fault) {
      case Fault.Crash crash ->
          "%s is killed %s, and stays down for %s."
              .formatted(
                  name(crash.who()),
                  crash.operations() == 0 ? "now" : "during one of its next disk operations",
                  time(crash.away()));
      case Fault.PowerLoss loss -> "All nodes lose power for %s.".formatted(time(loss.away()));
      case Fault.FragileCatchUp fragile ->
          "From now on, %s may crash after it has caught up.".formatted(name(fragile.who()));
      case Fault.Pause(var affected, long length) -> lasting("%s is paused", affected, length);
      case Fault.Stall(var affected, long length) ->
          lasting("A flush may block %s", affected, length);
      case Fault.Isolate(var affected, var way, long length) ->
          lasting("%s " + cut(way), affected, length);
      case Fault.Split(var side, var way, long length) ->
          "The side of %s %s for %s."
              .formatted(
                  String.join(", ", side.stream().map(this::name).toList()),
                  cut(way),
                  time(length));
      case Fault.Partial(var topology, int centre, long length) ->
          "The links form a %s from %s for %s."
              .formatted(topology.name().toLowerCase(Locale.ROOT), name(centre), time(length));
      case Fault.SlowLink(int from, int to, long by, long length) ->
          "Messages from %s to %s take %s longer for %s."
              .formatted(name(from), name(to), time(by), time(length));
      case Fault.NarrowLink(int from, int to, _, long length) ->
          "The link from %s to %s carries little for %s."
              .formatted(name(from), name(to), time(length));
      case Fault.Throttle(var affected, _, long length) ->
          lasting("%s gets a tenth of its CPU time", affected, length);
      case Fault.LossyLinks(var affected, _, long length) ->
          lasting("The links of %s lose packets", affected, length);
      case Fault.WrongAcknowledgements(var affected, var how, long length) ->
          lasting(
              how == SimulatedNetwork.Acknowledgements.NEVER
                  ? "The host of %s seems to acknowledge nothing"
                  : "The host of %s seems to acknowledge everything",
              affected,
              length);
      case Fault.CrowdedDisk(var affected, _, long length) ->
          lasting("The disk of %s is nearly full", affected, length);
      case Fault.Weather weather ->
          "The network may delay, lose, repeat or damage messages for %s."
              .formatted(time(weather.length()));
      case Fault.ClockJump(var affected, long by) ->
          "The clock of %s jumps ahead by %s.".formatted(name(affected), time(by));
      case Fault.ClockDrift(var affected, long ppm) ->
          "The clock of %s drifts by %s ppm.".formatted(name(affected), ppm);
      case Fault.SlowDisk slow -> lasting("The disk of %s is slow", slow.who(), slow.length());
      case Fault.HangingDisk(var affected, long length) ->
          lasting("The disk of %s hangs", affected, length);
      case Fault.HangingStorage(var affected, long length) ->
          lasting("The storage engine of %s hangs", affected, length);
      case Fault.FullDisk(var affected, long length) ->
          lasting("The disk of %s is full", affected, length);
      case Fault.FailingDisk failing ->
          "One of the next writes of %s will fail.".formatted(name(failing.who()));
      case Fault.FailingRead failing ->
          "One of the next disk reads of %s will fail.".formatted(name(failing.who()));
      case Fault.BitRot rot -> "A bit may flip in the journal of %s.".formatted(name(rot.who()));
      case Fault.Wipe wipe -> "The disk of %s is wiped.".formatted(name(wipe.who()));
      case Fault.Transfer(int to) -> "An operator moves the leader to %s.".formatted(name(to));
    };
  }

  private String lasting(String what, Who affected, long length) {
    return "%s for %s.".formatted(what.replace("%s", name(affected)), time(length));
  }

  private static String cut(Way way) {
    return switch (way) {
      case BOTH -> "is cut off";
      case IN -> "hears no other node";
      case OUT -> "reaches no other node";
    };
  }

  private String name(Who affected) {
    return names.apply(affected);
  }

  private String name(int number) {
    return name(new Who.Numbered(number));
  }

  private static String time(long nanos) {
    return nanos < 1_000_000_000
        ? String.format(Locale.ROOT, "%.1f ms", nanos / 1e6)
        : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }
}
