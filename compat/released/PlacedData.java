import io.quorate.client.ByteSequence;
import io.quorate.client.Codec;
import io.quorate.client.Delete;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.QuorateClient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;

/// The steps of `write` that record value files, a machine, an owner and placed groups.
/// `RecordedPlacement` knows the keys.
public final class PlacedData {
  private static final int FILES = 20;

  /// Together they make a snapshot of the machine due.
  private static final int LARGE_COMMANDS = 50;

  private PlacedData() {}

  /// Counts the characters of its commands.
  static final class Tally implements Machine<String, Long> {
    static final MachineType<Tally, String, Long> TYPE =
        MachineType.of("tally", Tally::new, Codec.STRING);

    private long characters;

    @Override
    public Long apply(String command, Context context) {
      characters += command.length();
      return characters;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(characters);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      characters = in.readLong();
    }
  }

  /// @param arguments the step, and the address of a node
  public static void main(String[] arguments) throws Exception {
    var client =
        QuorateClient.builder()
            .endpoints(arguments[1])
            .user("root", "root's secret")
            .retryFor(Duration.ofSeconds(60))
            .build();
    switch (arguments[0]) {
      case "fill" -> fill(client);
      case "owner" -> addOwner(client);
      case "last" -> client.inGroup("files").put("last", "last".repeat(1_000));
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void fill(QuorateClient client) {
    client.groups().create("files", "paxos", GroupOptions.NONE.replicas(3));
    var files = client.inGroup("files");
    for (var version : new String[] {"old", "new"}) {
      for (int file = 0; file < FILES; file++) {
        files.put("file/" + file, (version + file).repeat(10_000));
      }
    }
    files.delete(Delete.of(KeyRange.prefix(ByteSequence.of("file/0"))));

    client.groups().create("tally", "zab", GroupOptions.NONE.replicas(3));
    try (var tally = client.replicate("tally", Tally.TYPE)) {
      for (int i = 0; i < LARGE_COMMANDS; i++) {
        tally.apply("x".repeat(100_000));
      }
    }
    // The first copy has stored its snapshot now, so this command is only in the log.
    try (var tally = client.replicate("tally", Tally.TYPE)) {
      tally.apply("after");
    }
  }

  private static void addOwner(QuorateClient client) {
    var auth = client.auth();
    auth.addUser("root", "root's secret");
    auth.grantRole("root", "root");
    auth.enable();
    auth.addUser("ann", "ann's secret");
    var options = GroupOptions.NONE.owner("ann").quota(100 << 20).retain(Duration.ofDays(36_500));
    client.groups().create("shop", "raft", options.replicas(1));
    client.inGroup("shop").put("color", "red");
  }
}
