package dev.dcore.sim.base;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class DebuggerTest {
  @Test
  void onlyTheDebugAgentCounts() {
    assertTrue(Debugger.isAmong(List.of("-ea", "-agentlib:jdwp=transport=dt_socket")));
    assertTrue(Debugger.isAmong(List.of("-Xrunjdwp:transport=dt_socket")));
    assertTrue(Debugger.isAmong(List.of("-agentpath:/jdk/lib/libjdwp.so=server=y")));
    assertFalse(Debugger.isAmong(List.of("-Dname=jdwp", "-agentpath:profiler.so=file=jdwp")));
  }
}
