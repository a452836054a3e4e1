package io.quorate.simulation.world;

/// A host as its operator knows it: its name, its address, and what it is used for.
public final class Site {
  public enum Use {
    /// Switched off, with an empty disk.
    SPARE,
    /// Its node has an empty disk and no id yet.
    JOINING,
    /// Its node has an id in the cluster.
    MEMBER,
    /// Its disk is lost or damaged, and has not been replaced yet.
    BROKEN,
    /// Its node is removed, and its disk has not been wiped yet.
    RETIRED
  }

  public final SimulatedHost host;
  public final String name;
  private final int number;

  /// The number of times that it has moved to another address.
  private int moves;

  public Use use;

  /// The id that its flags give its node until that has joined.
  public long idByFlags;

  /// @param number from 1
  Site(SimulatedHost host, int number, Use use) {
    this.host = host;
    this.name = "n" + number;
    this.number = number;
    this.use = use;
  }

  public String url() {
    return url(moves);
  }

  /// The address after its next move.
  public String nextUrl() {
    return url(moves + 1);
  }

  private String url(int move) {
    return "http://10.0.%s.%s:2380".formatted(move, number);
  }

  /// Whether this is or was one of its addresses.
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
