package io.quorate.simulation.world;

/// Thrown by a port to crash a node in the middle of an operation. It is an error so that no
/// handler catches it.
public final class SimulatedCrash extends Error {
  private static final long serialVersionUID = 1;

  public SimulatedCrash() {
    super("simulated crash", null, false, false);
  }
}
