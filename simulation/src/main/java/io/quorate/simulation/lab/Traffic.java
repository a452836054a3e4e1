package io.quorate.simulation.lab;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.checks.Onlooker;
import io.quorate.simulation.checks.PeerFrames;
import io.quorate.simulation.lab.Recording.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records the frames between nodes, and tells heartbeats from other messages.
///
/// The protocols use the same message types for heartbeats as for writes and reads. So such a
/// message counts as a heartbeat only if nothing else happened in the step that sent it.
final class Traffic {
  private static final int REMEMBERED = 128;
  private static final String FORWARDED = "Forwarded write";
  static final String MARK = "Mark";

  /// A protocol message with its sender, its receiver and its group.
  ///
  /// @param from the number of the sender
  private record Sent(int from, int to, int group, Message message) {}

  private final Names names;
  private final LongSupplier clock;
  private final BiFunction<Integer, Integer, ReplicaView> replicas;

  /// The protocol of each era, by group.
  private final Map<Integer, Map<Long, String>> protocols = new TreeMap<>();

  /// The latest messages that have the form of a heartbeat, but were sent for another reason.
  private final Deque<Sent> caused = new ArrayDeque<>();

  private final TreeMap<Long, Flight> flights = new TreeMap<>();

  /// Creates an empty record of the traffic between nodes.
  ///
  /// @param clock the time of the recording
  /// @param replicas finds the replica of a node and a group
  Traffic(Names names, LongSupplier clock, BiFunction<Integer, Integer, ReplicaView> replicas) {
    this.names = names;
    this.clock = clock;
    this.replicas = replicas;
  }

  void onEra(int group, Era era) {
    protocols.computeIfAbsent(group, each -> new TreeMap<>()).put(era.number(), era.protocol());
  }

  /// Notes which messages of a replica's step only look like heartbeats.
  ///
  /// @return whether the step only exchanged heartbeats
  boolean onStep(
      ReplicaView replica, List<Input> inputs, List<Emission> emissions, boolean hasChanges) {
    var words = replica.words();
    boolean isIdle = !hasChanges;
    for (var input : inputs) {
      if (input instanceof Input.Received(var from, var message)) {
        isIdle &=
            isHeartbeat(
                words, new Sent(names.numberOf(from), replica.node, replica.group, message));
      }
    }
    var all = new ArrayList<Sent>();
    for (var emission : emissions) {
      if (emission instanceof Emission.Sent(var to, var message)) {
        all.add(new Sent(replica.node, names.numberOf(to), replica.group, message));
      } else if (emission instanceof Emission.SentDurably(var to, var message)) {
        all.add(new Sent(replica.node, names.numberOf(to), replica.group, message));
      }
    }
    var similar =
        all.stream().filter(each -> words.wording(each.message, names).mayBeHeartbeat()).toList();
    caused.removeAll(similar);
    if (!isIdle) {
      caused.addAll(similar);
      while (caused.size() > REMEMBERED) {
        caused.removeFirst();
      }
    }
    return isIdle && similar.size() == all.size();
  }

  private boolean isHeartbeat(Vocabulary words, Sent sent) {
    return words.wording(sent.message, names).mayBeHeartbeat() && !caused.contains(sent);
  }

  /// Records a frame that one node sends to another.
  ///
  /// @param at when the frame leaves
  /// @param due when the frame would arrive
  Onlooker.Flight onFrame(long id, int from, int to, Bytes frame, long at, long due) {
    var flight = new Flight(id, from, to, at, due);
    PeerFrames.forEach(0, frame, flight);
    if (!flight.messages.isEmpty()) {
      flights.put(id, flight);
    }
    return flight;
  }

  /// Whether a frame carries a command to the leader.
  boolean isForwarding(long id) {
    var flight = flights.get(id);
    return flight != null && flight.messages.contains(FORWARDED);
  }

  /// Whether a message of this name is on its way from a node.
  boolean isFlying(String name, int from) {
    long now = clock.getAsLong();
    return flights.descendingMap().values().stream()
        .limit(REMEMBERED)
        .anyMatch(flight ->
            flight.from == from
                && flight.ends < 0
                && now < flight.due
                && flight.messages.contains(name));
  }

  /// Drops a frame that is on its way, so that it never arrives.
  ///
  /// @return the frame; null if it is not on its way
  @Nullable Packet drop(long id) {
    var flight = flights.get(id);
    if (flight == null || flight.ends >= 0 || flight.due < clock.getAsLong()) {
      return null;
    }
    flight.ends = clock.getAsLong();
    return flight.packet(Long.MAX_VALUE);
  }

  /// Returns the recorded frames, in the order in which they were sent.
  ///
  /// @param end the end of the run, after which no frame can arrive
  List<Packet> packets(long end) {
    var packets = new ArrayList<>(flights.values().stream().map(each -> each.packet(end)).toList());
    packets.sort((one, other) -> Long.compare(one.at(), other.at()));
    return packets;
  }

  private final class Flight implements Onlooker.Flight, PeerFrames.Visitor {
    private final long id;
    private final int from;
    private final int to;
    private final long at;
    private final long due;
    private final List<String> messages = new ArrayList<>();
    private final List<List<String>> fields = new ArrayList<>();
    private int heartbeats;
    private long ends = -1;
    private boolean hasLanded;

    Flight(long id, int from, int to, long at, long due) {
      this.id = id;
      this.from = from;
      this.to = to;
      this.at = at;
      this.due = due;
    }

    @Override
    public boolean land() {
      if (ends < 0) {
        ends = clock.getAsLong();
        hasLanded = true;
      }
      return hasLanded;
    }

    Packet packet(long end) {
      boolean isLost = !hasLanded && (ends >= 0 || due < end);
      return new Packet(
          id,
          at,
          ends < 0 ? due : ends,
          due,
          isLost,
          from,
          to,
          List.copyOf(messages),
          List.copyOf(fields),
          heartbeats);
    }

    @Override
    public void onProtocolMessage(int group, long era, ReplicaId receiver, Bytes encoded)
        throws MalformedException {
      var protocol = protocols.getOrDefault(group, new TreeMap<>()).get(era);
      if (protocol == null) {
        throw new MalformedException("a message of era %s, which has not begun".formatted(era));
      }
      var message = Protocols.named(protocol).messages().read(new WireReader(encoded));
      var words = Vocabulary.of(protocol);
      add(
          words.wording(message, names).name(),
          new MessageFields(names, replicas.apply(from, group)).of(message),
          isHeartbeat(words, new Sent(from, to, group, message)));
    }

    @Override
    public void onBarrierRequest(int group, long number) {
      add("Read index?", List.of(), false);
    }

    @Override
    public void onOther(int group, boolean isOfReplica, int kind) {
      var name = isOfReplica ? nameOfReplicaMessage(kind) : nameOfGroupMessage(kind);
      add(name == null ? "Status" : name, List.of(), name == null);
    }

    private void add(String name, List<String> content, boolean isHeartbeat) {
      int position = isHeartbeat ? messages.size() : messages.size() - heartbeats;
      messages.add(position, name);
      fields.add(position, content);
      heartbeats += isHeartbeat ? 1 : 0;
    }
  }

  /// Returns the name under which the page shows a kind of `ReplicaMessage`.
  ///
  /// @return null for the messages by which nodes only keep track of each other
  private static @Nullable String nameOfReplicaMessage(int kind) {
    return switch (kind) {
      case 2, 5 -> "Fetch";
      case 3 -> "Fetched entries";
      case 4, 6, 7 -> "Snapshot";
      case 10 -> MARK;
      case 11 -> "Held";
      default -> null;
    };
  }

  /// Returns the name under which the page shows a kind of `GroupMessage`.
  ///
  /// @return null for the messages by which nodes only keep track of each other
  private static @Nullable String nameOfGroupMessage(int kind) {
    return switch (kind) {
      case 1 -> FORWARDED;
      case 2 -> "Write refused";
      case 4, 35 -> "Read index";
      case 5 -> "No read index";
      case 6, 15 -> "Lease request";
      case 7, 8, 16 -> "Lease answer";
      case 34 -> "Ask term";
      default -> null;
    };
  }
}
