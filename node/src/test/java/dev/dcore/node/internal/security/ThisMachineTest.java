package dev.dcore.node.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.internal.base.process.OperatingSystem;
import org.junit.jupiter.api.Test;

class ThisMachineTest {
  @Test
  @Needs("linux")
  void unameReportsTheKernelsHostName() {
    assertEquals(
        ThisMachine.name().orElseThrow(),
        ThisMachine.nameByProgram(OperatingSystem.MACOS).orElseThrow());
  }
}
