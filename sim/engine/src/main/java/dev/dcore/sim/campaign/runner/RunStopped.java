package dev.dcore.sim.campaign.runner;

/// Thrown into the user's code to stop a run. It is an `Error`, so that `catch (Exception e)` does
/// not swallow it.
public final class RunStopped extends Error {
  private static final long serialVersionUID = 1;
}
