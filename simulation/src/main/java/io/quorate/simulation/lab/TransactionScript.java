package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static java.util.Objects.requireNonNull;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.node.Node;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.lab.Clients.Request;
import io.quorate.simulation.lab.Recording.Field;
import io.quorate.simulation.lab.Recording.Tone;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The lab's scenes about transactions across the groups `default` and `stock`. The group `default`
/// is the coordinator, and its leader runs the two-phase commit.
final class TransactionScript {
  private static final String STOCK = "stock";
  private static final int STOCK_NUMBER = Node.DEFAULT_GROUP + 1;
  private static final int COORDINATOR = Node.DEFAULT_GROUP;
  private static final int TTL = 600;
  private static final String MISSING = "not found";
  private static final String WRITTEN = "“1”";

  private final Stage stage;

  private @Nullable SessionId session;

  /// The number of the latest transaction; 0 before the first.
  private int number;

  /// The node that runs the two-phase commit of the latest transaction.
  private int driver;

  TransactionScript(Stage stage) {
    this.stage = stage;
    stage.showBoard("phases", () -> "Transaction T" + Math.max(1, number), this::board);
  }

  /// Begins the scene's script, which prepares the groups and sends the first transaction.
  private Script begin() {
    return stage
        .script
        .at(-2_500)
        .then(this::prepare)
        .until(() -> session != null)
        .at(50)
        .then(() -> commit("a"));
  }

  void withoutCrash() {
    begin()
        .until(() -> isDecided(STOCK_NUMBER, "prepare T1"))
        .settle()
        .note(() ->
            "A sends the transaction T1 to %s, which runs a two-phase commit. First the group “stock” prepares: it locks the key a, and promises to write it if told to."
                .formatted(Names.of(driver)))
        .until(() -> isDecided(COORDINATOR, "decide T1"))
        .settle()
        .note(
            "The group “default” is the coordinator. It logs the decision to commit, and writes its"
                + " own part with the same entry. The decision travels to the leader of “stock”.")
        .until(() -> isDecided(STOCK_NUMBER, "commit T1"))
        .settle()
        .note("The group “stock” follows the decision. It writes a=1, and frees the key.")
        .until(() -> stage.clients.isServed("A"))
        .after(20)
        .lesson(
            "A transaction has two phases: the other groups prepare, and then the coordinator"
                + " decides. Each step is an entry in a replicated log. Both groups now say a=1.");
  }

  /// Writes the scene in which the coordinator's leader dies twice: before the decision of the
  /// transaction T1, and after the decision of T2.
  void withCrashes() {
    var clients = stage.clients;
    begin()
        .until(() -> isOnQuorum(STOCK_NUMBER, "prepare T1"))
        .then(this::killDriver)
        .until(() -> isDecided(STOCK_NUMBER, "prepare T1"))
        .note(() ->
            "A sends T1 to %s. The group “stock” prepares, and locks the key a. Then %s dies."
                .formatted(Names.of(driver), Names.of(driver)))
        .at(600)
        .then(() -> read("a"))
        .at(900)
        .until(() -> clients.answerTo("B").equals(MISSING) && clients.answerTo("C").isEmpty())
        .note(
            "The group “stock” cannot know whether T1 was decided, so it may neither"
                + " commit nor abort by itself. Its key stays locked, and C’s read waits.")
        .until(() -> isDecided(COORDINATOR, "abort T1"))
        .note(
            "After a while, “stock” asks the coordinator, “default”. That group"
                + " has a new leader, and its log has no decision for T1. So it"
                + " records one: abort.")
        .until(() -> clients.answerTo("C").equals(MISSING))
        .note(
            "Now “stock” aborts T1 too, and frees the key. Both readers find nothing: T1"
                + " has changed neither group.")
        .at(6_500)
        .then(() -> stage.perform(new Action.Heal()))
        .at(8_400)
        .then(() -> commit("b"))
        .until(() -> isOnQuorum(COORDINATOR, "decide T2"))
        .then(this::killDriver)
        .until(() -> isDecided(COORDINATOR, "decide T2") && !isDecided(STOCK_NUMBER, "commit T2"))
        .note(() ->
            "The node is back, and A sends its second transaction. T2 gets further: “stock” has prepared, and the coordinator has logged the decision to commit, “decide T2”. %s dies before it can tell “stock” or A."
                .formatted(Names.of(driver)))
        .at(8_800)
        .then(() -> read("b"))
        .until(() -> isDecided(STOCK_NUMBER, "commit T2"))
        .note(
            "The decision has survived, because it is in a replicated log. The group"
                + " “stock” gets it from the coordinator’s new leader, and commits.")
        .until(() -> clients.answerTo("B").equals(WRITTEN) && clients.answerTo("C").equals(WRITTEN))
        .after(20)
        .lesson(
            "One entry in the coordinator’s log decides for both groups. A crash before"
                + " that entry aborted T1. A crash after it only delayed the commit of T2."
                + " Neither transaction was left half done.");
  }

  /// Whether a majority of the nodes hold an entry with this text.
  private boolean isOnQuorum(int group, String entry) {
    long holders =
        stage
            .nodes()
            .filter(node -> stage.recorder.replica(node, group).positionOf(entry) > 0)
            .count();
    return holders > stage.cluster.nodes() / 2;
  }

  /// Whether a node has decided an entry with this text.
  private boolean isDecided(int group, String entry) {
    return number > 0
        && stage
            .nodes()
            .map(node -> stage.recorder.replica(node, group))
            .anyMatch(replica -> replica.hasDecided(entry));
  }

  private List<Field> board() {
    var name = " T" + number;
    return List.of(
        isDecided(STOCK_NUMBER, "prepare" + name)
            ? new Field("1. stock prepares", "prepared", Tone.GOOD)
            : new Field("1. stock prepares", "not yet", Tone.IDLE),
        outcome("2. default decides", COORDINATOR, "decide" + name, "commit", "abort"),
        outcome("3. stock follows", STOCK_NUMBER, "commit" + name, "committed", "aborted"));
  }

  private Field outcome(String label, int group, String entry, String success, String failure) {
    if (isDecided(group, entry)) {
      return new Field(label, success, Tone.GOOD);
    } else if (isDecided(group, "abort T" + number)) {
      return new Field(label, failure, Tone.BAD);
    }
    return group == STOCK_NUMBER && isDecided(group, "prepare T" + number)
        ? new Field(label, "waits, key locked", Tone.PENDING)
        : new Field(label, "not yet", Tone.IDLE);
  }

  /// Creates the second group, and the session that a transaction needs.
  private void prepare() {
    stage.recorder.names.nameGroup(STOCK_NUMBER, STOCK);
    var create =
        Clients.create(CreateGroupRequest.newBuilder().setName(STOCK).setProtocol(stage.protocol));
    var grant =
        new Request<>(
            "grant a lease",
            "etcdserverpb.Lease/LeaseGrant",
            Rpc.Metadata.NONE,
            LeaseGrantRequest.newBuilder().setTTL(TTL).build(),
            LeaseGrantResponse.parser(),
            lease -> "granted");
    stage.clients.send(
        "A",
        N1,
        create,
        created -> stage.clients.send("A", N1, grant, lease -> openSession(lease.getID())));
  }

  private void openSession(long lease) {
    var open =
        new Request<>(
            "open a session",
            "quorate.v1.Sessions/Open",
            Rpc.Metadata.NONE,
            OpenSessionRequest.newBuilder().setLeaseId(lease).build(),
            OpenSessionResponse.parser(),
            opened -> "opened");
    stage.clients.send("A", N1, open, opened -> session = SessionId.parse(opened.getSession()));
  }

  /// Commits a write of the key in both groups, through the coordinator's leader.
  private void commit(String key) {
    number++;
    driver = stage.leaderOrFirst();
    var write = RequestOp.newBuilder().setRequestPut(Clients.putOf(key, "1"));
    stage.clients.send(
        "A",
        driver,
        new Request<>(
            "T%s: %s=1 in both groups".formatted(number, key),
            "quorate.v1.Transactions/Commit",
            new Rpc.Metadata(
                false, null, new SessionId.Sequence(requireNonNull(session), number, 0), null),
            CommitRequest.newBuilder()
                .addParts(GroupPart.newBuilder().setGroup(GroupEntry.DEFAULT).addWrites(write))
                .addParts(GroupPart.newBuilder().setGroup(STOCK).addWrites(write))
                .build(),
            CommitResponse.parser(),
            response -> response.getCommitted() ? "committed" : "aborted"));
  }

  private void killDriver() {
    stage.perform(new Action.Crash(driver));
  }

  private void read(String key) {
    var get = Clients.get(key, Consistency.LINEARIZABLE);
    stage.clients.send("B", (driver + 1) % stage.cluster.nodes(), get.in(GroupEntry.DEFAULT));
    stage.clients.send("C", (driver + 2) % stage.cluster.nodes(), get.in(STOCK));
  }
}
