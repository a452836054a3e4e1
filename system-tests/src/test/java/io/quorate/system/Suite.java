package io.quorate.system;

import io.quorate.node.settings.Protocols;
import java.util.List;

/// The tags that assign a test to a part of the checks, and the size of the run. A system test
/// without a tag runs in `.ci/release system`, beside another one.
public final class Suite {
  /// The tag of tests that run in `mvn verify`. Such a test must need nothing but the JDK.
  public static final String SMOKE = "smoke";

  /// The tag of tests that run in `.ci/run`. Such a test tries one of the product's interfaces, or
  /// opens some recorded data.
  public static final String DOOR = "door";

  /// The tag of tests that run a linter or a type checker, or test a script of the build. They run
  /// in `.ci/run`.
  public static final String LINT = "lint";

  /// The tag of tests that follow or check a page of the manual. They run in `.ci/release manual`.
  public static final String MANUAL = "manual";

  /// The tag of tests that run with some of their variants in the shorter commands, and with all in
  /// `.ci/release`.
  public static final String VARIANTS = "variants";

  /// The tag of tests that race against a lease or a timeout of a few seconds, so that no other
  /// class may run beside them. It can be combined with any other tag.
  public static final String TIMING = "timing";

  /// The tag of tests that open the recorded data of releases. They run in `.ci/full data`.
  public static final String DATA = "data";

  /// The tag of tests that guard against lost data or unauthorized access. They run in `.ci/full
  /// safety`.
  public static final String SAFETY = "safety";

  // Each of these tags is selected by the part of the CI checks that has the same name.
  public static final String FAULTS = "faults";
  public static final String JUDGE = "judge";
  public static final String SOAK = "soak";
  public static final String UPGRADE = "upgrade";

  /// A tag that is added to [#JUDGE], and moves the test to `.ci/release long-judge`.
  public static final String LONG = "long";

  /// The tag of tests in which programs that use ZooKeeper run against a tree. They run in
  /// `.ci/release zookeeper`.
  public static final String ZOOKEEPER = "zookeeper";

  /// The tag of tests that run the Helm chart on a real Kubernetes, or the units under systemd.
  /// They run in `.ci/release deployment`.
  public static final String DEPLOYMENT = "deployment";

  /// The source of arguments for a test with each protocol. A short run has only Raft.
  public static final String PROTOCOLS = "io.quorate.system.Suite#protocols";

  /// A flag that gives a node separate event loops for clients, as it has on a large machine.
  public static final String CLIENT_LOOPS = "--client-loops=2";

  /// A flag for the product's default election timeout, for a test of how fast nodes notice a
  /// fault. See [Cluster#of].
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
