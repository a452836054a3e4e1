package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.client.GroupStatus;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.node.settings.Protocols;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/// The program of [JudgeIT] on the private network. While the [Judge] calls all four nodes, each
/// kind of fault occurs once per round. It exits with 1 if a check failed.
final class JudgeRun {
  private static final int NODES = 4;
  private static final String OWNER = "ann";

  /// The writes that have to succeed before the next fault.
  private static final int PROGRESS = 30;

  /// The writes that have to succeed before the next fault in a group with local reads, whose
  /// traffic has few writes.
  private static final int SLOW_PROGRESS = 5;

  private static final int DELAY_MILLIS = 120;

  /// Long enough for a sick leader to hand over.
  private static final Duration SICKNESS = Duration.ofSeconds(9);

  /// The group that is judged.
  enum Layout {
    DEFAULT("default"),
    /// The judged group is `default`, with its nodes in three regions. It meets only network
    /// faults.
    DISTANT("default"),
    /// The judged group is on three of the four nodes, so that one node forwards.
    PLACED("judged", "-group=judged"),
    /// The judged group is a user's home, on three of the four nodes. Its owner logs in, and names
    /// no group in its calls.
    HOME("home", "-user=%s:%s".formatted(OWNER, Homes.PASSWORD)),
    /// The judged group has local reads, a voter in each of three regions, and a learner.
    LOCAL_READS("judged", "-group=judged"),
    /// The judged group has local reads and meets no faults, but one voter runs
    /// [BrokenBuild#NO_DELAY]. The judge must report a violation.
    ONE_DOES_NOT_WAIT("judged", "-group=judged");

    private final String group;
    private final String flag;

    Layout(String group) {
      this(group, "-group=");
    }

    Layout(String group, String flag) {
      this.group = group;
      this.flag = flag;
    }

    private boolean hasLocalReads() {
      return this == LOCAL_READS || this == ONE_DOES_NOT_WAIT;
    }

    private boolean meets(Fault fault) {
      return switch (this) {
        case DEFAULT, PLACED, HOME -> fault != Fault.CHANGE_DELAY;
        case DISTANT -> fault.isOfTheNetwork();
        case LOCAL_READS -> !EnumSet.of(Fault.SWITCH, Fault.DRAIN, Fault.REPLACE).contains(fault);
        case ONE_DOES_NOT_WAIT -> false;
      };
    }
  }

  private enum Fault {
    KILL,
    KILL_ALL,
    PAUSE,
    THROTTLE,
    CUT_OFF,
    ISOLATE,
    DEAFEN,
    MUTE,
    SEPARATE,
    SWITCH,
    CHANGE_DELAY,
    DRAIN,
    REPLACE;

    boolean isOfTheNetwork() {
      return EnumSet.of(PAUSE, THROTTLE, CUT_OFF, ISOLATE, DEAFEN, MUTE, SEPARATE).contains(this);
    }
  }

  private final long start = System.nanoTime();
  private final Cluster cluster;
  private final LocalReadCounts localReads;
  private final Layout subject;
  private final Random random;
  private final QuorateClient root;

  private JudgeRun(
      Cluster cluster, LocalReadCounts localReads, Layout subject, String protocol, Random random) {
    this.cluster = cluster;
    this.localReads = localReads;
    this.subject = subject;
    this.random = random;
    var options = GroupOptions.NONE.replicas(3);
    if (subject == Layout.HOME) {
      Homes.create(cluster);
      root = Homes.connect(cluster, "root");
      root.auth().addUser(OWNER, Homes.PASSWORD);
      options = options.owner(OWNER);
    } else {
      root = cluster.connect();
    }
    if (subject.hasLocalReads()) {
      options =
          options
              .zones("z1", "z2", "z3")
              .learnerZones("z4")
              .localReads(Duration.ofMillis(DELAY_MILLIS));
    }
    if (!subject.group.equals("default")) {
      root.groups().create(subject.group, protocol, options);
    }
  }

  /// @param arguments the judge's program, the subject, the traffic, the first protocol, the seed
  ///   and the number of rounds
  public static void main(String[] arguments) {
    var subject = Layout.valueOf(arguments[1]);
    var traffic = arguments[2];
    var protocol = arguments[3];
    var name =
        String.join("-", "judge", subject.name().toLowerCase(Locale.ROOT), traffic, protocol);
    System.out.printf("%s, seed %s%n", name, arguments[4]);
    var random = new Random(Long.parseLong(arguments[4]) ^ name.hashCode());
    // With this little log, a node that was down often needs an image.
    try (var cluster =
        Cluster.of(
            NODES,
            name,
            Suite.DEFAULT_TIMEOUT,
            "--protocol=" + protocol,
            "--snapshot-bytes=1048576")) {
      arrange(cluster, subject);
      var localReads = new LocalReadCounts(cluster.onPrivateNetwork());
      var run = new JudgeRun(cluster.startAll(), localReads, subject, protocol, random);
      run.judge(Path.of(arguments[0]), traffic, Integer.parseInt(arguments[5]));
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
  }

  private static void arrange(Cluster cluster, Layout subject) throws Exception {
    if (subject == Layout.DISTANT || subject.hasLocalReads()) {
      PrivateNetwork.spreadOverRegions();
    }
    if (subject.hasLocalReads()) {
      for (int node = 1; node <= NODES; node++) {
        cluster.addFlag(node, "--zone=z" + node);
      }
    }
    if (subject == Layout.ONE_DOES_NOT_WAIT) {
      BrokenBuild.NO_DELAY.install(cluster, 2);
    }
  }

  private void judge(Path program, String traffic, int rounds) throws Exception {
    var directory = cluster.data(1).getParent();
    var flags =
        List.of("-traffic=" + traffic, subject.flag, "-mostly-reads=" + subject.hasLocalReads());
    try (var judge = new Judge(program, directory, cluster.endpoints(), flags)) {
      try {
        awaitLocalReads();
        disturb(rounds);
        awaitLocalReads();
      } catch (Exception | AssertionError e) {
        PrivateNetwork.heal();
        say("%s", judge.verdict().out()); // the history may explain the failure
        throw e;
      }
      var verdict = judge.verdict();
      say("%s", verdict.out().lines().toList().getLast());
      if (subject == Layout.ONE_DOES_NOT_WAIT) {
        assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.WRONG);
        assertThat(verdict.out()).contains("calls Failure", "watches Success");
        return;
      }
      assertThat(verdict.exit()).as("%s%n%s", verdict.out(), verdict.err()).isEqualTo(Judge.RIGHT);
      // Kubernetes' traffic reads old revisions only in the later pages of a list.
      var needed = traffic.equals("etcd") ? "compactions|watches|old reads" : "compactions|watches";
      assertThat(verdict.out()).doesNotContainPattern(Pattern.compile(" 0 (" + needed + ")"));
    }
  }

  private void awaitLocalReads() {
    if (subject.hasLocalReads()) {
      say("local reads since each node's start: %s", localReads.awaitAtEachNode(100));
    }
  }

  private void disturb(int rounds) throws Exception {
    var faults = new ArrayList<>(List.of(Fault.values()));
    faults.removeIf(fault -> !subject.meets(fault));
    for (int round = 0; round < rounds; round++) {
      Collections.shuffle(faults, random);
      for (var fault : faults) {
        awaitProgress();
        int leader = leader();
        int node = random.nextInt(3) > 0 ? leader : 1 + random.nextInt(NODES);
        say("%s at n%d, while n%d leads", fault, node, leader);
        cause(fault, node);
      }
    }
    awaitProgress();
  }

  private void cause(Fault fault, int node) throws Exception {
    switch (fault) {
      case KILL -> restart(List.of(node));
      case KILL_ALL -> restart(List.of(1, 2, 3, 4));
      case PAUSE -> {
        cluster.signal(node, "STOP");
        last();
        cluster.signal(node, "CONT");
      }
      case THROTTLE -> throttle(node);
      case CUT_OFF -> partition(node, PrivateNetwork::cutOff);
      case ISOLATE -> partition(node, PrivateNetwork::isolate);
      case DEAFEN -> partition(node, PrivateNetwork::deafen);
      case MUTE -> partition(node, PrivateNetwork::mute);
      case SEPARATE -> {
        PrivateNetwork.separate(node, 1 + node % NODES);
        Thread.sleep(SICKNESS);
        PrivateNetwork.heal();
      }
      case SWITCH -> {
        var others = new ArrayList<>(Protocols.names());
        others.remove(status().protocol());
        var next = others.get(random.nextInt(others.size()));
        command("protocol", "switch", next, "--group=" + subject.group);
      }
      case CHANGE_DELAY -> changeDelay();
      case DRAIN -> {
        command("member", "drain", "n" + node);
        awaitProgress();
        command("member", "drain", "n" + node, "--undo");
      }
      case REPLACE -> {
        cluster.wipe(node);
        cluster.start(node);
        cluster.awaitLog(node, "quorate member replace n" + node);
        command("member", "replace", "n" + node);
      }
    }
  }

  /// Raises and lowers the delay, and turns local reads off and on.
  private void changeDelay() throws Exception {
    var protocol = status().protocol();
    for (var delay : List.of("500ms", "40ms", "300ms", "0", DELAY_MILLIS + "ms")) {
      awaitProgress();
      command("protocol", "switch", protocol, "--group=" + subject.group, "--local-reads=" + delay);
    }
  }

  /// Lets a fault last long enough for an election.
  private void last() throws InterruptedException {
    Thread.sleep(2_000 + random.nextInt(2_000));
  }

  /// Lets a node run for about a tenth of the time.
  private void throttle(int node) throws Exception {
    for (long end = System.nanoTime() + SICKNESS.toNanos(); System.nanoTime() < end; ) {
      cluster.signal(node, "STOP");
      Thread.sleep(180);
      cluster.signal(node, "CONT");
      Thread.sleep(10);
    }
  }

  private void restart(List<Integer> nodes) throws Exception {
    nodes.forEach(cluster::kill);
    Thread.sleep(random.nextInt(2_000));
    for (int node : nodes) {
      cluster.start(node);
    }
    nodes.forEach(cluster::awaitReady);
  }

  private void partition(int node, IntConsumer breakLinks) throws InterruptedException {
    breakLinks.accept(node);
    last();
    PrivateNetwork.heal();
  }

  private void command(String... arguments) throws Exception {
    var line = cluster.commandLine(arguments);
    if (subject == Layout.HOME) {
      line.add("--user=root:" + Homes.PASSWORD);
    }
    Cluster.run(new ProcessBuilder(line), Duration.ofMinutes(2)).success();
  }

  /// Waits until all nodes are up, no change is under way, and the judge's writes succeed. So the
  /// next fault leaves a quorum.
  private void awaitProgress() {
    var patient =
        Awaitility.await()
            .atMost(PATIENCE.multipliedBy(2))
            .ignoreExceptionsInstanceOf(QuorateException.class);
    long before = patient.until(this::status, status -> status.revision() > 0).revision();
    int writes = subject.hasLocalReads() ? SLOW_PROGRESS : PROGRESS;
    patient.untilAsserted(() -> {
      var changes = root.membership().changes();
      assertThat(changes.isSettled()).as("%s", changes).isTrue();
      assertThat(changes.nodes()).hasSize(NODES).allMatch(node -> node.isUp());
      assertThat(status().revision()).isGreaterThan(before + writes);
    });
  }

  private GroupStatus status() {
    return root.groups().list().stream()
        .filter(group -> group.name().equals(subject.group))
        .findFirst()
        .orElseThrow();
  }

  private int leader() {
    long id =
        Awaitility.await("a leader")
            .atMost(PATIENCE)
            .until(() -> status().leaderNodeId(), known -> known != 0);
    var members = root.membership().list();
    var name =
        members.stream().filter(each -> each.nodeId() == id).findFirst().orElseThrow().name();
    return Integer.parseInt(name.substring(1));
  }

  private void say(String what, Object... details) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
    System.out.printf("%3d s: %s%n", seconds, what.formatted(details));
  }
}
