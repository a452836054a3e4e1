package io.quorate.cli.compare;

/// A quantity measured for each protocol, with its title, unit and purpose.
public enum Measure {
  // The following constants are the quantities that are measured in the simulator, without any
  // fault.
  DELAYS_AT_LEADER(
      Part.WRITES,
      "time of a write at the leader",
      "one-way delays",
      Better.LESS,
      "Latency of writes, clients near the leader"),
  DELAYS_AT_FOLLOWER(
      Part.WRITES,
      "time of a write at a follower",
      "one-way delays",
      Better.LESS,
      "Latency of writes, clients near a follower"),
  MESSAGES_ALONE(
      Part.WRITES,
      "messages per write, one client",
      "messages",
      Better.LESS,
      "Few writes, as few messages as possible"),
  BYTES_ALONE(
      Part.WRITES,
      "bytes between nodes per write, one client",
      "bytes",
      Better.LESS,
      "Few writes on a network that charges by the byte"),
  MESSAGES_BUSY(
      Part.WRITES,
      "messages per write, 64 clients",
      "messages",
      Better.LESS,
      "Many writes, as few messages as possible"),
  BYTES_BUSY(
      Part.WRITES,
      "bytes between nodes per write, 64 clients",
      "bytes",
      Better.LESS,
      "Many writes on a network that charges by the byte"),
  WRITES_PER_FLUSH_ALONE(
      Part.WRITES,
      "writes per fsync of a node, one client",
      "writes",
      Better.MORE,
      "Few writes on slow disks"),
  WRITES_PER_FLUSH_BUSY(
      Part.WRITES,
      "writes per fsync of a node, 64 clients",
      "writes",
      Better.MORE,
      "Many writes on slow disks"),
  READ_AT_LEADER(
      Part.READS,
      "linearizable read at the leader",
      "one-way delays",
      Better.LESS,
      "Linearizable reads near the leader"),
  READ_AT_FOLLOWER(
      Part.READS,
      "linearizable read at a follower",
      "one-way delays",
      Better.LESS,
      "Linearizable reads near a follower"),
  BOUNDED_READ(
      Part.READS,
      "bounded read at a follower (100 ms)",
      "one-way delays",
      Better.LESS,
      "Nodes far apart, reads that may be slightly old"),
  SEQUENTIAL_READ(
      Part.READS,
      "sequential read at a follower",
      "one-way delays",
      Better.LESS,
      "Nodes far apart, clients that read their own writes"),
  EVENTUAL_READ(
      Part.READS,
      "eventual read at a follower",
      "one-way delays",
      Better.LESS,
      "Nodes far apart, reads that may be old"),
  // The following constants are the quantities that are measured in the simulator, after the loss
  // of the leader.
  TAKEOVER_PROCESS(
      Part.TAKEOVER,
      "time without writes when the leader's process ends",
      "ms",
      Better.LESS,
      "Processes that are killed or restarted"),
  TAKEOVER_HOST(
      Part.TAKEOVER,
      "time without writes when the leader's host is cut off",
      "ms",
      Better.LESS,
      "Hosts and links that fail silently"),
  TAKEOVER_APART(
      Part.TAKEOVER,
      "time without writes when the leader's process ends, round trips of 100 ms",
      "ms",
      Better.LESS,
      "Nodes on two continents, leaders that are restarted"),
  TAKEOVER_FAR(
      Part.TAKEOVER,
      "time without writes when the leader's process ends, round trips of 500 ms",
      "ms",
      Better.LESS,
      "Nodes connected by slow links, leaders that are restarted"),
  ELECTION_DELAYS(
      Part.TAKEOVER,
      "election, from its first message to the first decision",
      "one-way delays",
      Better.LESS,
      "Nodes far apart, leaders that change often"),
  // The following constants are the quantities that are measured in the simulator, with the
  // round-trip times from the command line.
  REGION_TAKEOVER_PROCESS(
      Part.REGIONS,
      "time without writes when the leader's process ends",
      "ms",
      Better.LESS,
      "Leaders that are killed or restarted, in your regions"),
  REGION_TAKEOVER_HOST(
      Part.REGIONS,
      "time without writes when the leader's host is cut off",
      "ms",
      Better.LESS,
      "Hosts and links that fail silently, in your regions"),
  // The following constants are the quantities that are measured on a real cluster.
  PUTS_ALONE(
      Part.REAL, "puts/s, one client", "puts/s", Better.MORE, "One client that waits for each put"),
  PUT_P50_ALONE(Part.REAL, "put p50, one client", "ms", Better.LESS, "Low latency of single puts"),
  PUT_P99_ALONE(
      Part.REAL, "put p99, one client", "ms", Better.LESS, "Low tail latency of single puts"),
  PUTS_BUSY(Part.REAL, "puts/s, 64 clients", "puts/s", Better.MORE, "High write throughput"),
  PUT_P50_BUSY(Part.REAL, "put p50, 64 clients", "ms", Better.LESS, "Low latency under load"),
  PUT_P99_BUSY(Part.REAL, "put p99, 64 clients", "ms", Better.LESS, "Low tail latency under load"),
  GETS(
      Part.REAL,
      "linearizable gets/s, 64 clients",
      "gets/s",
      Better.MORE,
      "Mostly linearizable reads"),
  SERIALIZABLE_GETS(
      Part.REAL,
      "serializable gets/s, 64 clients",
      "gets/s",
      Better.MORE,
      "Mostly serializable reads"),
  GAP_AFTER_KILL(
      Part.REAL,
      "time without writes after SIGKILL of the leader",
      "ms",
      Better.LESS,
      "Leaders that are killed, on this machine"),
  // The following constants are the quantities that describe the complexity of each protocol's
  // code.
  MESSAGE_KINDS(Part.CODE, "kinds of messages", "kinds", Better.LESS, "Few message types to learn"),
  PROMISES(
      Part.CODE,
      "of these, kinds that wait for the disk",
      "kinds",
      Better.LESS,
      "Few messages that depend on durability"),
  RECORD_KINDS(
      Part.CODE, "kinds of records on disk", "kinds", Better.LESS, "Few record formats on disk"),
  CODE_SIZE(
      Part.CODE, "compiled code of the protocol", "KiB", Better.LESS, "Little code to understand");

  /// The part of a `quorate compare` run in which a quantity is measured, with its title and a
  /// description of its method.
  public enum Part {
    WRITES(
        "What a write costs, simulated",
        "A cluster without faults. A message takes exactly a millisecond, which is too short for"
            + " the shortcuts between regions. A value has 256 bytes. With one client, disks take"
            + " no time, so the latency shows only how often the protocol waits for a message. With"
            + " 64 clients, a flush takes about a millisecond."),
    READS(
        "What a read costs at each consistency level, simulated",
        "The mean latency of reads every 7 ms, while another client writes every 5 ms. A message"
            + " takes exactly a millisecond."),
    TAKEOVER(
        "Loss of the leader, simulated",
        "Time from the loss of the leader until a write that began afterwards is answered. The"
            + " election timeout is a second. When a process ends, the other nodes see its"
            + " connections close. A host that is cut off is only silent."),
    REGIONS(
        "Loss of the leader in your regions, simulated",
        "The groups have no read option. Their voters and leaders are where the table of"
            + " configurations shows them. The verdict uses these figures instead of those for"
            + " other distances."),
    REAL(
        "Real processes on this machine",
        "Three nodes, and one client process that is connected to the leader over loopback;"
            + " 256-byte values, 10,000 keys. Each round starts a new cluster for each protocol."),
    CODE(
        "Complexity",
        "Counted in the compiled classes of each protocol's package. Code shared by protocols, such"
            + " as read rounds, catch-up and the store, is not included.");

    private final String title;
    private final String explanation;

    Part(String title, String explanation) {
      this.title = title;
      this.explanation = explanation;
    }

    /// Returns the text that explains how the figures of this part are measured.
    public String explanation() {
      return explanation;
    }

    public String title() {
      return title;
    }
  }

  /// Whether lower or higher figures are better.
  public enum Better {
    LESS("lower"),
    MORE("higher");

    private final String word;

    Better(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  private final Part part;
  private final String title;
  private final String unit;
  private final Better better;
  private final String concern;

  Measure(Part part, String title, String unit, Better better, String concern) {
    this.part = part;
    this.title = title;
    this.unit = unit;
    this.better = better;
    this.concern = concern;
  }

  public Part part() {
    return part;
  }

  public String title() {
    return title;
  }

  /// Returns the title with the unit appended, as in `time of a write (ms)`, unless the title
  /// already contains the unit.
  public String titleWithUnit() {
    return title.contains(unit) ? title : "%s (%s)".formatted(title, unit);
  }

  public String unit() {
    return unit;
  }

  public Better better() {
    return better;
  }

  /// Describes how a figure differs from another one, such as `23 ms sooner`.
  String difference(double figure, double other) {
    boolean isLess = figure < other;
    var amount = ResultFormatter.number(Math.abs(figure - other));
    boolean isTime = unit.equals("ms") || unit.equals("one-way delays");
    var less = unit.equals("KiB") ? "less" : "fewer";
    var word = isTime ? isLess ? "sooner" : "later" : isLess ? less : "more";
    var one =
        amount.equals("1") && unit.endsWith("s") && !unit.equals("ms") && !unit.endsWith("/s");
    return "%s %s %s".formatted(amount, one ? unit.substring(0, unit.length() - 1) : unit, word);
  }

  /// The purpose or requirement for which the measure matters.
  public String concern() {
    return concern;
  }
}
