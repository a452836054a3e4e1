package io.quorate.simulation.lab;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Status;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.checks.Onlooker;
import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.simulation.lab.Recording.LogEntry;
import io.quorate.simulation.lab.Recording.State;
import io.quorate.simulation.lab.Recording.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Turns the events of a world into a [Recording]. It follows the whole run, but keeps steps,
/// states and packets only from a given time on, and only up to a limit.
final class Recorder implements Onlooker {
  private static final long MICROSECOND = 1_000;

  final Names names = new Names();
  final Traffic traffic = new Traffic(names, this::now, this::replica);

  private final long origin;
  private final long from;
  private final int maxSteps;
  private final Map<Integer, Map<Integer, ReplicaView>> replicas = new TreeMap<>();
  private final Map<Integer, TreeMap<Long, ReplicaView.Held>> decidedLogs = new TreeMap<>();
  private final Map<ReplicaView, State> latest = new LinkedHashMap<>();
  private final Map<LogEntry, Integer> entries = new LinkedHashMap<>();
  private final Set<List<Long>> cuts = new LinkedHashSet<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Step> marks = new ArrayList<>();
  private final List<State> states = new ArrayList<>();
  private final List<Recording.Life> lives = new ArrayList<>();
  private final List<Recording.Slowdown> slowdowns = new ArrayList<>();
  private final List<Recording.Focus> focuses = new ArrayList<>();
  private final List<Recording.Link> links = new ArrayList<>();
  private final Set<String> refused = new TreeSet<>();
  private final EntryFormatter entryWords = new EntryFormatter(() -> now() < 0);
  private final Timers timers = new Timers();
  private final Quorums quorums = new Quorums(names);
  private Supplier<Clients.Demand> demand = () -> Clients.Demand.ANY;
  private LongSupplier clock = () -> 0;
  private boolean tellsLives;
  private boolean hasProposersOnly;
  private boolean hasBegun;
  private long frames;

  /// Creates a recorder that keeps at most `maxSteps` steps.
  ///
  /// @param origin the time of the world, in nanoseconds, that the recording calls 0
  /// @param from the time of the recording from which it keeps everything
  Recorder(long origin, long from, int maxSteps) {
    this.origin = origin;
    this.from = from;
    this.maxSteps = maxSteps;
  }

  /// Records each start and crash of a node as a step, for runs in which no action explains them.
  void tellLives() {
    tellsLives = true;
  }

  /// Tells the recorder how to find out whether clients are waiting for answers. Without this call,
  /// it assumes that any protocol step may be serving a client.
  void knowClients(Clients clients) {
    demand = clients::demand;
  }

  /// Returns the time at which a node that leads now became the leader.
  long electedAt(int node) {
    return states.reversed().stream()
        .filter(state -> state.node() == node)
        .takeWhile(state -> state.leader() == node)
        .mapToLong(State::at)
        .min()
        .orElseThrow();
  }

  /// Marks the log entries with this text as refused, which means that they changed nothing.
  void onRefused(String entry) {
    refused.add(entry);
  }

  /// Returns the view of a node's replica of a group.
  ///
  /// @throws NullPointerException if the node has not started a replica of the group
  ReplicaView replica(int node, int group) {
    return requireNonNull(requireNonNull(replicas.get(group)).get(node));
  }

  /// Returns the current time of the recording, in microseconds. It is rounded up, so no event is
  /// shown before it has happened.
  long now() {
    return micros(clock.getAsLong());
  }

  private long micros(long nanos) {
    return Math.ceilDiv(nanos - origin, MICROSECOND);
  }

  /// Whether events are recorded at this time. The first call that falls into the recorded period
  /// also records the state of all replicas.
  private boolean isKeeping() {
    if (!hasBegun && now() >= from) {
      hasBegun = true;
      replicas.values().forEach(group -> group.values().forEach(each -> addState(from, each)));
      timers.keepFrom(from);
    }
    return hasBegun && steps.size() < maxSteps;
  }

  /// Adds a step with its explanation to the recording.
  ///
  /// @return the time of the step
  long tell(Kind kind, int node, String text) {
    boolean isKept = isKeeping();
    long at = isKept && !steps.isEmpty() ? Math.max(now(), steps.getLast().at() + 1) : now();
    var step = new Step(at, kind, node, text);
    if (isKept) {
      steps.add(step);
    }
    if ((kind == Kind.FAULT || kind == Kind.NOTE || kind == Kind.LESSON) && at >= 0) {
      marks.add(step);
    }
    return at;
  }

  @Override
  public void onBegin(LongSupplier worldClock) {
    clock = worldClock;
  }

  @Override
  public void onHost(long host) {
    names.addHost(host);
  }

  @Override
  public String nameOf(long host) {
    return Names.of(names.numberOf(host));
  }

  @Override
  public void onStart(long host) {
    onLife(host, true, " starts.");
  }

  @Override
  public void onCrash(long host) {
    onLife(host, false, " stops.");
  }

  private void onLife(long host, boolean isUp, String verb) {
    lives.add(new Recording.Life(now(), names.numberOf(host), isUp));
    if (tellsLives) {
      tell(Kind.PROTOCOL, names.numberOf(host), nameOf(host) + verb);
    }
  }

  void onSlowdown(int node, boolean isSlow) {
    slowdowns.add(new Recording.Slowdown(now(), node, isSlow));
  }

  /// Makes the page show the nodes' roles in this group from now on.
  void focusOn(int group) {
    focuses.add(new Recording.Focus(now(), group));
  }

  @Override
  public void onFault(String sentence) {
    tell(Kind.FAULT, -1, sentence);
  }

  @Override
  public void onLink(long one, long other, boolean isCut) {
    var link = List.of(one, other);
    if (isCut ? cuts.add(link) : cuts.remove(link)) {
      links.add(new Recording.Link(now(), names.numberOf(one), names.numberOf(other), isCut));
    }
  }

  @Override
  public void onMachine(
      long host, long node, int group, Era era, Point decided, List<JournalRecord> records) {
    boolean isKept = isKeeping();
    names.place(node, host);
    traffic.onEra(group, era);
    var decidedLog = decidedLogs.computeIfAbsent(group, each -> new TreeMap<>());
    var replica =
        replicas
            .computeIfAbsent(group, each -> new TreeMap<>())
            .computeIfAbsent(
                names.numberOf(host),
                number -> new ReplicaView(number, group, era, decidedLog, entryWords));
    boolean isNewEra = replica.era().number() != era.number();
    replica.onMachine(era, decided.index(), records);
    timers.onDeadline(now(), replica, Long.MAX_VALUE);
    quorums.end(now(), replica);
    if (isKept) {
      var text =
          "%s begins era %s after position %s, and runs %s in it."
              .formatted(nameOf(host), era.number(), era.base(), replica.words().title());
      addState(isNewEra ? tell(Kind.PROTOCOL, replica.node, inGroup(group, text)) : now(), replica);
    }
  }

  @Override
  public void onStep(
      long host, int group, List<Input> inputs, List<Emission> emissions, Status after) {
    boolean isKept = isKeeping();
    var replica = replica(names.numberOf(host), group);
    var before = replica.status();
    var undecided = replica.ofClientsAfter(before.decided());
    replica.onStep(inputs, emissions, after);
    var news = replica.news(inputs);
    if (!isKept) {
      return;
    }
    var narrator =
        new Narrator(
            names,
            replica,
            new Narrator.Facts(before, undecided, news, emissions, demand.get()),
            hasProposersOnly);
    boolean isHeartbeat = traffic.onStep(replica, inputs, emissions, narrator.hasChanges());
    if (narrator.isEmpty()) {
      addState(now(), replica);
    } else {
      var sentence = inGroup(group, narrator.sentence());
      boolean isRoutine = isHeartbeat || replica.repeats(sentence, narrator.hasChanges());
      var kind = isRoutine ? Kind.HEARTBEAT : narrator.isUpkeep() ? Kind.UPKEEP : Kind.PROTOCOL;
      addState(tell(kind, replica.node, sentence), replica);
    }
    quorums.onStep(latestTime(), replica, before, inputs);
  }

  @Override
  public void onDeadline(long host, int group, long nanos) {
    if (steps.size() < maxSteps) {
      long due = nanos == Long.MAX_VALUE ? nanos : micros(clock.getAsLong() + nanos);
      timers.onDeadline(latestTime(), replica(names.numberOf(host), group), due);
    }
  }

  /// The present time of the recording, or the time of the latest step if that is later. A step can
  /// be a little ahead, because no two steps have the same time.
  long latestTime() {
    return steps.isEmpty() ? now() : Math.max(now(), steps.getLast().at());
  }

  private String inGroup(int group, String sentence) {
    return replicas.size() == 1
        ? sentence
        : "Group %s: %s".formatted(names.ofGroup(group), sentence);
  }

  @Override
  public Flight onFrame(long sender, long receiver, Bytes frame, long wait, long delay) {
    long id = frames++;
    if (!isKeeping()) {
      return () -> true;
    }
    long leaves = clock.getAsLong() + wait;
    var flight =
        traffic.onFrame(
            id,
            names.numberOf(sender),
            names.numberOf(receiver),
            frame,
            micros(leaves),
            micros(leaves + delay));
    if (traffic.isForwarding(id)) {
      tell(
          demand.get() == Clients.Demand.NONE ? Kind.UPKEEP : Kind.PROTOCOL,
          names.numberOf(sender),
          "%s forwards a command to %s, because only a leader may propose it."
              .formatted(nameOf(sender), nameOf(receiver)));
    }
    return flight;
  }

  private void addState(long at, ReplicaView replica) {
    var last = latest.get(replica);
    if (last == null || !last.equals(stateOf(last.at(), replica))) {
      var state = stateOf(states.isEmpty() ? at : Math.max(at, states.getLast().at()), replica);
      latest.put(replica, state);
      states.add(state);
    }
  }

  private State stateOf(long at, ReplicaView replica) {
    var status = replica.status();
    var leader = status.leadership().leader();
    return new State(
        at,
        replica.node,
        replica.group,
        replica.era().protocol(),
        status.role(),
        replica.hasStepped() ? replica.words().term(status.leadership().term()) : "",
        replica.vote(names),
        leader == null ? -1 : names.numberOf(leader),
        status.decided(),
        status.last(),
        replica.shown().stream().map(this::positionOf).toList());
  }

  private int positionOf(ReplicaView.Held held) {
    var label = held.label();
    var entry =
        new LogEntry(
            held.entry().index(),
            held.term(),
            label.text(),
            held.commands(),
            label.isInternal(),
            false);
    return entries.computeIfAbsent(entry, each -> entries.size());
  }

  private LogEntry withOutcome(LogEntry entry) {
    return new LogEntry(
        entry.index(),
        entry.term(),
        entry.text(),
        entry.commands(),
        entry.isInternal(),
        refused.contains(entry.text()));
  }

  /// Ends the recording of a run without a [Stage].
  Recording finish(String protocol, String violation) {
    return finish(protocol, violation, List.of(), List.of(), List.of());
  }

  /// Ends the recording at the present time.
  Recording finish(
      String protocol,
      String violation,
      List<Recording.Data> data,
      List<Recording.Board> boards,
      List<Recording.Call> calls) {
    boolean isWhole = isKeeping();
    long last = steps.isEmpty() ? from : steps.getLast().at();
    long end = Math.max(now(), last);
    return new Recording(
        protocol,
        names.nodes(),
        replicas.keySet().stream()
            .map(number -> new Recording.Group(number, names.ofGroup(number)))
            .toList(),
        from,
        isWhole ? end : last,
        end,
        violation,
        steps,
        marks,
        states,
        entries.keySet().stream().map(this::withOutcome).toList(),
        traffic.packets(end),
        lives,
        slowdowns,
        focuses,
        links,
        timers.recorded(),
        quorums.recorded(),
        data,
        boards,
        calls);
  }

  /// Describes the steps of Paxos from now on without mentioning a leader.
  void tellOfProposersOnly() {
    hasProposersOnly = true;
  }
}
