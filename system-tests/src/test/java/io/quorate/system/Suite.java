package io.quorate.system;

import io.quorate.node.settings.Protocols;
import java.util.List;

/// The tags that assign a test to a part of the checks, and the size of the run. A system test
/// without a tag runs in `.ci/release system`, beside another one.
public final class Suite {
  /// Runs in `mvn verify`. It may need nothing but the JDK.
  public static final String SMOKE = "smoke";

  /// Runs in `.ci/run`. It tries one way into the product, or opens some recorded data.
  public static final String DOOR = "door";

  /// Runs a linter or a type checker, or tests a script of the build, in `.ci/run`.
  public static final String LINT = "lint";

  /// Follows or checks a page of the manual: `.ci/release manual`.
  public static final String MANUAL = "manual";

  /// Runs with some of its variants in the shorter commands, and with all in `.ci/release`.
  public static final String VARIANTS = "variants";

  /// Races against a lease or a timeout of a few seconds, so no other class runs beside it. It goes
  /// with any of the other tags.
  public static final String TIMING = "timing";

  /// Opens the recorded data of releases: `.ci/full data`.
  public static final String DATA = "data";

  /// Guards against lost data or unauthorized access: `.ci/full safety`.
  public static final String SAFETY = "safety";

  // The parts with these names select these tags.
  public static final String FAULTS = "faults";
  public static final String JUDGE = "judge";
  public static final String SOAK = "soak";
  public static final String UPGRADE = "upgrade";

  /// Goes with [#JUDGE], and moves the test to `.ci/release long-judge`.
  public static final String LONG = "long";

  /// Programs that use ZooKeeper run against a tree: `.ci/release zookeeper`.
  public static final String ZOOKEEPER = "zookeeper";

  /// The chart runs on a real Kubernetes, and the units under systemd: `.ci/release deployment`.
  public static final String DEPLOYMENT = "deployment";

  /// The source of arguments for a test with each protocol. A short run has only Raft.
  public static final String PROTOCOLS = "io.quorate.system.Suite#protocols";

  /// Runs a node as on a large machine.
  public static final String CLIENT_LOOPS = "--client-loops=2";

  /// The product's default, for a test of how fast nodes notice a fault. See [Cluster#of].
  public static final String DEFAULT_TIMEOUT = "--election-timeout=1000";

  private Suite() {}

  /// The flags for a test with each protocol. Raft's nodes have client loops, and the others none.
  public static String[] flagsOf(String protocol) {
    return new String[] {
      "--protocol=" + protocol, protocol.equals("raft") ? CLIENT_LOOPS : "--client-loops=0"
    };
  }

  /// Whether tests run with all their variants, which `-Dfull=true` asks for.
  public static boolean isFull() {
    return Boolean.getBoolean("full");
  }

  static List<String> protocols() {
    return isFull() ? Protocols.names() : List.of("raft");
  }
}
