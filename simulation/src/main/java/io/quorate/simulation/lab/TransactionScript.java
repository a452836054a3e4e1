package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SeenRange;
import io.quorate.node.Node;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.lab.Clients.Request;
import io.quorate.simulation.lab.Recording.Field;
import io.quorate.simulation.lab.Recording.Tone;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The lab's scenes about transactions across the groups `default` and `stock`. The leader of
/// `default` drives their commit by votes.
final class TransactionScript {
  private static final String STOCK = "stock";
  private static final int STOCK_NUMBER = Node.DEFAULT_GROUP + 1;
  private static final int DEFAULT = Node.DEFAULT_GROUP;
  private static final int TTL = 600;
  private static final String MISSING = "not found";
  private static final String WRITTEN = "“1”";

  private final Stage stage;

  private @Nullable SessionId session;

  /// The number of the latest transaction; 0 before the first.
  private int number;

  /// The node that drives the commit of the latest transaction.
  private int driver;

  TransactionScript(Stage stage) {
    this.stage = stage;
    stage.showBoard("phases", () -> "Transaction T" + Math.max(1, number), this::board);
  }

  /// Begins the scene's script, which prepares the groups.
  private Script begin() {
    return stage.script.at(-2_500).then(this::prepare).until(() -> session != null).at(50);
  }

  void withoutCrash() {
    begin()
        .then(() -> commit("a", false))
        .until(() -> isDecidedInBoth("vote T1"))
        .settle()
        .note(() ->
            "A sends the transaction T1 to %s, which asks both groups at once for their votes. Each votes yes: it locks the key a, and stores the write in its log."
                .formatted(Names.of(driver)))
        .until(() -> isDecidedInBoth("commit T1") && stage.clients.isServed("A"))
        .settle()
        .note(
            "The two votes are the decision. In a second round, both groups write a=1, and free the"
                + " key. Then A gets its answer.")
        .at(400)
        .then(() -> commit("b", true))
        .until(() -> isDecidedInBoth("vote T2") && stage.clients.isServed("A"))
        .note(
            "For T2, A accepts an early answer, and gets it after the first round. T2 is durable"
                + " already. A read of b would wait at the lock until the write is applied.")
        .until(() -> isDecidedInBoth("commit T2"))
        .after(40)
        .lesson(
            "All groups vote at once, and the votes are the decision. So a transaction takes two"
                + " rounds, or one with the early answer. Both groups now say a=1 and b=1.");
  }

  /// Writes the scene in which the driver dies twice before it has heard the votes: on T1, where
  /// one group says no, and on T2, where both say yes.
  void withCrashes() {
    var clients = stage.clients;
    begin()
        .then(this::commitAfterOutdatedRead)
        .until(() -> isOnQuorum(DEFAULT, "vote T1") && isOnQuorum(STOCK_NUMBER, "vote T1"))
        .then(this::killDriver)
        .until(() -> isDecidedInBoth("vote T1"))
        .note(() ->
            "A sends T1 to %s, which dies before it hears the votes. The group “default” has voted yes, and locked the key a. But “stock” has voted no, because a key that T1 has read is gone."
                .formatted(Names.of(driver)))
        .at(600)
        .then(() -> read("a"))
        .at(900)
        .until(() -> clients.answerTo("C").equals(MISSING) && clients.answerTo("B").isEmpty())
        .note(
            "The group “default” does not know the other vote, so it may neither commit nor abort"
                + " by itself. Its key stays locked, and B’s read waits.")
        .until(() -> isDecided(STOCK_NUMBER, "poll T1"))
        .note(
            "After two seconds, the new leader of “default” polls the groups. A group votes only"
                + " once, so “stock” repeats its no.")
        .until(() -> clients.answerTo("B").equals(MISSING))
        .note(
            "Now “default” aborts T1, and frees the key. Both readers find nothing: T1 has changed"
                + " neither group.")
        .at(6_500)
        .then(() -> stage.perform(new Action.Heal()))
        .at(8_400)
        .then(() -> commit("b", false))
        .until(() -> isOnQuorum(DEFAULT, "vote T2") && isOnQuorum(STOCK_NUMBER, "vote T2"))
        .then(this::killDriver)
        .until(() -> isDecidedInBoth("vote T2"))
        .note(() ->
            "The node is back, and A sends its second transaction. Both groups vote yes on T2. %s dies before it can tell them or A."
                .formatted(Names.of(driver)))
        .at(9_000)
        .then(() -> read("b"))
        .until(() -> isDecidedInBoth("commit T2"))
        .note(
            "The votes have survived, because they are in replicated logs. A poll finds a yes in"
                + " each group, so both commit.")
        .until(() -> clients.answerTo("B").equals(WRITTEN) && clients.answerTo("C").equals(WRITTEN))
        .after(20)
        .lesson(
            "Any node can count the votes in the logs. One no aborted T1, and the crash only"
                + " delayed T2. Neither transaction was left half done.");
  }

  private boolean isDecidedInBoth(String entry) {
    return isDecided(DEFAULT, entry) && isDecided(STOCK_NUMBER, entry);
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
    return List.of(stateOf(GroupEntry.DEFAULT, DEFAULT), stateOf(STOCK, STOCK_NUMBER));
  }

  private Field stateOf(String name, int group) {
    var label = "group " + name;
    if (isDecided(group, "commit T" + number)) {
      return new Field(label, "committed", Tone.GOOD);
    } else if (isDecided(group, "abort T" + number)) {
      return new Field(label, "aborted", Tone.BAD);
    }
    var voters =
        stage
            .nodes()
            .filter(node ->
                number > 0 && stage.recorder.replica(node, group).hasDecided("vote T" + number))
            .map(node -> stage.cluster.stores(node).get(group))
            .filter(Objects::nonNull)
            .toList();
    if (voters.isEmpty()) {
      return new Field(label, "no vote yet", Tone.IDLE);
    }
    return voters.stream().allMatch(store -> store.transactions().holding().isEmpty())
        ? new Field(label, "votes no", Tone.BAD)
        : new Field(label, "votes yes, key locked", Tone.PENDING);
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

  private void commit(String key, boolean isEarly) {
    commit(key, isEarly, GroupPart.newBuilder());
  }

  /// Commits a transaction that claims to have read a key that “stock” does not have.
  private void commitAfterOutdatedRead() {
    var read =
        SeenRange.newBuilder().setKey(ByteString.copyFromUtf8("gone")).setCount(1).setRevision(1);
    commit("a", false, GroupPart.newBuilder().addReads(read));
  }

  /// Commits a write of the key in both groups, through the leader of `default`.
  private void commit(String key, boolean isEarly, GroupPart.Builder inStock) {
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
                .addParts(inStock.setGroup(STOCK).addWrites(write))
                .setEarly(isEarly)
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
