package io.quorate.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.journal.Disk;
import io.quorate.node.requests.Proposals;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class PeerTransportTest {
  private static final ReplicaId HERE = new ReplicaId(1, 1);
  private static final ReplicaId THERE = new ReplicaId(2, 1);

  private final List<Integer> frames = new ArrayList<>();
  private final List<Object> received = new ArrayList<>();
  private byte[] last = {};
  private int drops;
  private final PeerDiskIds disks = new PeerDiskIds();
  private final Network network =
      new Network() {
        @Override
        public boolean isReceivingFrom(long node) {
          return false;
        }

        @Override
        public void send(long node, Bytes frame) {
          frames.add(frame.length());
          last = frame.toArray();
        }

        @Override
        public long roundTripNanos(long node) {
          return 0;
        }

        @Override
        public long unacknowledgedNanos(long node) {
          return 0;
        }

        @Override
        public long lagNanos(long node) {
          return 0;
        }

        @Override
        public boolean seesAcknowledgements() {
          return false;
        }

        @Override
        public void drop(long node) {
          drops++;
        }

        @Override
        public void connect(long node, List<String> urls) {}

        @Override
        public void disconnect(long node) {}

        @Override
        public void ask(String url, Bytes request, Consumer<Bytes> then) {}
      };
  private final PeerTransport peers =
      new PeerTransport(
          HERE::node,
          network,
          disks,
          new Handshake(
              new Founder(),
              new Peers(
                  HERE.node(),
                  Members.alone(
                      "test",
                      HERE.node(),
                      "n1",
                      Members.of("test", Map.of("n1", List.of("http://n1:1")))),
                  network,
                  node -> {}),
              disks,
              new Admission(),
              new Retirement(unusedDisk(), line -> {}),
              "test",
              line -> {}),
          new PeerTransport.Listener() {
            @Override
            public void onMessage(
                int group, int layer, ReplicaId from, ReplicaId to, WireReader content)
                throws MalformedException {
              received.add(RaftMessage.CODEC.read(content));
            }

            @Override
            public void onLinkFrom(long node) {}

            @Override
            public void onSuspicion(long node, Input.Suspicion suspicion) {}
          },
          line -> {});

  private static Entry entry(long index, int bytes) {
    var batch = new Payload.Batch(new BatchId(HERE, 1, index), Bytes.of(new byte[bytes]));
    return new Entry(index, 1, batch);
  }

  private void append(Entry... entries) {
    var out = peers.begin(1, PeerTransport.REPLICA_LAYER, HERE, THERE);
    RaftMessage.CODEC.write(
        new RaftMessage.Append(1, 1, new Point(0, 0), List.of(entries), 0), out);
    peers.end();
  }

  private static Disk unusedDisk() {
    InvocationHandler fail =
        (_, method, _) -> {
          throw new AssertionError("the disk is used: " + method);
        };
    return (Disk)
        Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, fail);
  }

  /// A follower keeps thousands of small entries, which may each arrive beside a large entry of
  /// another group.
  @Test
  void smallEntryDoesNotKeepItsFrameInMemory() {
    append(entry(1, 100));
    append(entry(1, 1 << 20));
    peers.onFrame(THERE.node(), Bytes.of(last));

    assertThat(commandsOf(received.get(0)).array().length).isLessThan(200);
    assertThat(commandsOf(received.get(1)).array())
        .as("the large one is not copied")
        .isSameAs(last);
  }

  private static Bytes commandsOf(Object append) {
    var entry = ((RaftMessage.Append) append).entries().getFirst();
    return ((Payload.Batch) entry.payload()).commands();
  }

  /// Half of the frames get a matching checksum, so that their content is read. `-Dfuzz.seconds=60`
  /// continues with further seeds for that time.
  @Test
  void damagedFrameIsReadOrDropsTheLink() {
    append(entry(1, 5), entry(2, 0));
    append();
    peers.flush();
    var intact = last;
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000;
    int read = 0;
    for (int seed = 0; seed < 20_000 || System.nanoTime() < end; seed++) {
      var random = new Random(seed);
      var frame =
          Arrays.copyOf(
              intact, random.nextBoolean() ? intact.length : 5 + random.nextInt(intact.length));
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        frame[random.nextInt(frame.length)] ^= (byte) (1 + random.nextInt(255));
      }
      boolean isRepaired = random.nextBoolean();
      if (isRepaired) {
        var checksum = new CRC32C();
        checksum.update(frame, 4, frame.length - 4);
        var header = new WireWriter();
        header.u32((int) checksum.getValue());
        System.arraycopy(header.toBytes().toArray(), 0, frame, 0, 4);
      }
      received.clear();
      drops = 0;
      peers.onFrame(THERE.node(), Bytes.of(frame));
      if (!isRepaired && !Arrays.equals(frame, intact)) {
        assertThat(received).as("seed %s", seed).isEmpty();
        assertThat(drops).as("seed %s", seed).isEqualTo(1);
      }
      read += received.size();
    }
    assertThat(read).isPositive();
  }

  /// The worst case: a frame that is almost full, then a message that is almost full before its
  /// last entry, and in it an almost full batch with the largest command.
  @Test
  void largestCommandFitsIntoAFrame() {
    append(entry(1, PeerTransport.FULL_FRAME_BYTES - 1_000));
    assertThat(frames).as("frames that have left").isEmpty();
    append(
        entry(2, (int) Self.Limits.DEFAULT.messageBytes()),
        entry(3, Proposals.FULL_BATCH_BYTES + Network.MAX_COMMAND_BYTES));
    peers.flush();
    assertThat(frames).singleElement().isNotNull();
    assertThat(frames.getFirst())
        .isGreaterThan(Network.MAX_COMMAND_BYTES)
        .isLessThanOrEqualTo(Network.MAX_FRAME_BYTES);
  }

  private static final class Founder implements Handshake.NodeState {
    @Override
    public String replacementOf(String member) {
      return "run quorate member replace " + member;
    }

    @Override
    public Era era() {
      return Era.first("raft", List.of(HERE));
    }

    @Override
    public boolean hasBegun() {
      return true;
    }

    @Override
    public boolean isFounder() {
      return true;
    }

    @Override
    public boolean isWithoutIds() {
      return false;
    }

    @Override
    public long featureLevel() {
      return 0;
    }

    @Override
    public KnownGroups knownGroups() {
      return KnownGroups.NONE;
    }

    @Override
    public void learn(KnownGroups groups) {}

    @Override
    public Join.Answer onJoin(Join join) {
      return new Join.NotYet("");
    }

    @Override
    public boolean isExpectedElsewhere(Hello hello) {
      return false;
    }

    @Override
    public void onWelcome(Hello hello) {}
  }
}
