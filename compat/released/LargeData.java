import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Operation;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// The steps of `write` and `write-old` that write many keys. `RecordedSeparation` knows those that
/// remain after the step `shrink`.
///
/// Keys and values are random, and repeat after more bytes than a block of RocksDB has. So a store
/// is large, and its packed recording is small.
public final class LargeData {
  private static final String GROUP = "large";

  /// Together they exceed the 64 MiB from which a group migrates to a separate database.
  private static final int KEYS = 85_000;

  private static final int KEPT_KEYS = 2_000;
  private static final int PUTS_PER_REQUEST = 100;

  /// Such a value stays in RocksDB, because it is too short for a value file.
  private static final int VALUE_LENGTH = 880;

  private static final int LONG_KEY_LENGTH = 30_000;
  private static final int DIFFERENT_TEXTS = 28;

  private LargeData() {}

  /// @param arguments the step, and the address of a node
  public static void main(String[] arguments) {
    var patience = Duration.ofMinutes(2);
    var client = QuorateClient.builder().endpoints(arguments[1]).timeout(patience).build();
    boolean isDone = true;
    switch (arguments[0]) {
      case "fill" -> fill(client);
      case "shrink" -> shrink(client.inGroup(GROUP));
      case "hash" -> printHash(client.inGroup(GROUP));
      case "fill-disk" -> isDone = fillDisk(client);
      case "revisions" ->
          IntStream.range(0, 50).forEach(key -> client.inGroup("gone").put("key" + key, ""));
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(isDone ? 0 : 1);
  }

  private static String text(int number, int length) {
    var noise = new byte[length * 3 / 4];
    new Random(number % DIFFERENT_TEXTS).nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  private static void fill(QuorateClient client) {
    client.groups().create(GROUP, "raft");
    var group = client.inGroup(GROUP);
    var puts = new ArrayList<Operation>();
    for (int key = 0; key < KEYS; key++) {
      var name = "%s/%05d".formatted(key < KEPT_KEYS ? "kept" : "more", key);
      puts.add(Put.of(ByteSequence.of(name), ByteSequence.of(text(key, VALUE_LENGTH))));
      if (puts.size() == PUTS_PER_REQUEST) {
        group.transact(new Transaction(List.of(), puts, List.of()));
        puts.clear();
      }
      if (key % 10_000 == 0) {
        group.put("in a file/" + key, "x".repeat(600_000));
      }
    }
  }

  private static void shrink(QuorateClient group) {
    group.delete(Delete.of(KeyRange.prefix(ByteSequence.of("more/"))));
    group.maintenance().compact(group.put("shrunk", "").revision(), true);
    group.maintenance().defragment();
  }

  /// Prints the revision of a last write, and the hash at that revision.
  private static void printHash(QuorateClient group) {
    long revision = group.put("hashed", "").revision();
    System.out.println(revision);
    System.out.println(group.maintenance().hashKeyValues(revision).hash());
    System.out.flush();
  }

  /// @return whether the node has refused a put for lack of space
  private static boolean fillDisk(QuorateClient client) {
    try {
      for (int key = 0; ; key++) {
        client.put("fill/%06d/%s".formatted(key, text(key, LONG_KEY_LENGTH)), "");
      }
    } catch (QuorateException e) {
      return String.valueOf(e.getMessage()).contains("database space exceeded");
    }
  }
}
