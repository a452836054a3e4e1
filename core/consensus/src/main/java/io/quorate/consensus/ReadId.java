package io.quorate.consensus;

/// Identifies a read barrier uniquely, across all incarnations of the replica that asks.
///
/// @param incarnation the incarnation of the replica that asks
/// @param number 1, 2, 3 … within that incarnation
public record ReadId(long incarnation, long number) {
  @Override
  public String toString() {
    return incarnation + "/" + number;
  }
}
