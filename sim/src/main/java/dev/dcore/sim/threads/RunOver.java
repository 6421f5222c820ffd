package dev.dcore.sim.threads;

/// Unwinds a thread whose run has ended or failed.
public final class RunOver extends Error {
  private static final long serialVersionUID = 1;

  RunOver() {
    super("the simulated run is over", null, false, false);
  }
}
