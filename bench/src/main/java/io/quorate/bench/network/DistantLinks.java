package io.quorate.bench.network;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Simulates distance between the [Hosts]. Their packets to each other pass through this process,
/// which delays them, so TCP sees the distance. The traffic between this program and the hosts is
/// not delayed.
///
/// This class does not need `netem`, which the kernels of many containers and virtual machines
/// lack.
public final class DistantLinks {
  /// The shell script that routes the packets between the hosts to the bridge's address, and from
  /// there to this process's TUN device.
  private static final String SET_UP =
      """
      cd /proc/sys/net/ipv4
      echo 1 >ip_forward
      echo 0 | tee conf/all/rp_filter conf/wan/rp_filter conf/bridge0/rp_filter
      ip link set wan txqueuelen 10000 up
      ip route add default dev wan table 100
      ip rule add iif bridge0 table 100
      for i in 1 2 3 4; do
        ip -n host$i route replace 10.0.0.0/29 via 10.0.0.254 congctl cubic
      done
      """;

  /// The longest time for which a packet may wait on a link with limited bandwidth. The link drops
  /// a packet that would wait longer, as a router does.
  private static final long MAX_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  // The offsets in an IPv4 header of the last byte of the source address and of the destination
  // address.
  private static final int SOURCE_HOST = 15;
  private static final int TARGET_HOST = 19;

  private static final class Link {
    long delayNanos;
    long bytesPerSecond;
    double loss;
    long busyUntil = System.nanoTime();
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Packet(long dueAt, long number, byte[] content) {}

  private final TunDevice device;
  private final Link[][] links = new Link[Hosts.COUNT + 1][Hosts.COUNT + 1];
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition hasNewFirst = lock.newCondition();
  private final PriorityQueue<Packet> underWay =
      new PriorityQueue<>(
          Comparator.comparingLong(Packet::dueAt).thenComparingLong(Packet::number));
  private long packets;

  private DistantLinks(TunDevice device) {
    this.device = device;
    setAll(Duration.ZERO, 0);
  }

  /// Takes over all links between the hosts, at first without distance. Call it only once.
  public static DistantLinks open() throws IOException {
    Hosts.configure("true"); // fails outside the private network, before a device is created
    var links = new DistantLinks(new TunDevice("wan"));
    Hosts.configure(SET_UP);
    Thread.ofPlatform().daemon().name("links-in").start(links::receive);
    Thread.ofPlatform().daemon().name("links-out").start(links::deliver);
    return links;
  }

  /// Sets the round-trip time and the bandwidth between two hosts.
  ///
  /// @param bytesPerSecond the bandwidth in each direction, or 0 for no limit
  public void set(int one, int other, Duration roundTrip, long bytesPerSecond) {
    lock.lock();
    try {
      links[one][other] = link(roundTrip, bytesPerSecond);
      links[other][one] = link(roundTrip, bytesPerSecond);
    } finally {
      lock.unlock();
    }
  }

  /// Drops a share of the packets between two hosts, until the link is [set][#set] again.
  public void lose(int one, int other, double share) {
    lock.lock();
    try {
      if (one != other) {
        links[one][other].loss = share;
        links[other][one].loss = share;
      }
    } finally {
      lock.unlock();
    }
  }

  public void setAll(Duration roundTrip, long bytesPerSecond) {
    for (int one = 1; one <= Hosts.COUNT; one++) {
      for (int other = 1; other < one; other++) {
        set(one, other, roundTrip, bytesPerSecond);
      }
    }
  }

  private static Link link(Duration roundTrip, long bytesPerSecond) {
    var link = new Link();
    link.delayNanos = roundTrip.toNanos() / 2;
    link.bytesPerSecond = bytesPerSecond;
    return link;
  }

  private static boolean isBetweenHosts(byte[] packet) {
    return packet.length > TARGET_HOST
        && packet[0] >> 4 == 4
        && packet[SOURCE_HOST] != packet[TARGET_HOST]
        && Math.min(packet[SOURCE_HOST], packet[TARGET_HOST]) >= 1
        && Math.max(packet[SOURCE_HOST], packet[TARGET_HOST]) <= Hosts.COUNT;
  }

  private void receive() {
    while (true) {
      var packet = device.read();
      if (isBetweenHosts(packet)) {
        lock.lock();
        try {
          hold(links[packet[SOURCE_HOST]][packet[TARGET_HOST]], packet);
        } finally {
          lock.unlock();
        }
      }
    }
  }

  private void hold(Link link, byte[] content) {
    long now = System.nanoTime();
    long waits = Math.max(0, link.busyUntil - now);
    if (waits > MAX_QUEUE_NANOS || ThreadLocalRandom.current().nextDouble() < link.loss) {
      return;
    }
    long takes =
        link.bytesPerSecond == 0 ? 0 : content.length * 1_000_000_000L / link.bytesPerSecond;
    link.busyUntil = now + waits + takes;
    underWay.add(new Packet(link.busyUntil + link.delayNanos, ++packets, content));
    if (underWay.element().number == packets) {
      hasNewFirst.signal();
    }
  }

  private void deliver() {
    try {
      while (true) {
        device.write(awaitNext().content);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Packet awaitNext() throws InterruptedException {
    lock.lock();
    try {
      while (underWay.isEmpty() || underWay.element().dueAt > System.nanoTime()) {
        hasNewFirst.awaitNanos(
            underWay.isEmpty() ? Long.MAX_VALUE : underWay.element().dueAt - System.nanoTime());
      }
      return underWay.remove();
    } finally {
      lock.unlock();
    }
  }
}
