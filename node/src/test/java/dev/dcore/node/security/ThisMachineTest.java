package dev.dcore.node.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.process.OperatingSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ThisMachineTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void theProgramThatMacosAsksTellsTheKernelsName() {
    assertEquals(
        ThisMachine.name().orElseThrow(),
        ThisMachine.nameByProgram(OperatingSystem.MACOS).orElseThrow());
  }
}
