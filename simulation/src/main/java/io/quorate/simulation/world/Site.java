package io.quorate.simulation.world;

/// A host as its operator knows it: its name, its address, and what it is used for.
public final class Site {
  public enum Use {
    /// The host is switched off, and has an empty disk.
    SPARE,
    /// The host's node has an empty disk and no id yet.
    JOINING,
    /// The host's node has an id in the cluster.
    MEMBER,
    /// The host's disk is lost or damaged, and has not been replaced yet.
    BROKEN,
    /// The host's node is removed from the cluster, and its disk has not been wiped yet.
    RETIRED
  }

  public final SimulatedHost host;
  public final String name;
  private final int number;

  /// The number of times that the host has moved to another address.
  private int moves;

  public Use use;

  /// The id that the host's flags give its node. The node uses this id until it has joined the
  /// cluster.
  public long idByFlags;

  /// Creates the site of a host.
  ///
  /// @param number the number of the site, counted from 1
  Site(SimulatedHost host, int number, Use use) {
    this.host = host;
    this.name = "n" + number;
    this.number = number;
    this.use = use;
  }

  public String url() {
    return url(moves);
  }

  /// Returns the peer URL that the host will have after its next move.
  public String nextUrl() {
    return url(moves + 1);
  }

  private String url(int move) {
    return "http://10.0.%s.%s:2380".formatted(move, number);
  }

  /// Returns whether a URL is or was an address of this host.
  boolean owns(String url) {
    return url.endsWith("." + number + ":2380");
  }

  void move() {
    moves++;
  }

  @Override
  public String toString() {
    return "%s (host %s, %s)".formatted(name, host, use);
  }
}
