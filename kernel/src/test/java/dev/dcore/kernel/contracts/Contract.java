package dev.dcore.kernel.contracts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// The base class of the contract suites. Each test gets a fresh environment.
public abstract class Contract<W extends World> {
  protected W world;

  /// Creates the environment for one test.
  protected abstract W harness();

  @BeforeEach
  void openHarness() {
    world = harness();
  }

  @AfterEach
  void closeHarness() {
    world.close();
  }
}
