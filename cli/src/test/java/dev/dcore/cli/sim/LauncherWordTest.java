package dev.dcore.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LauncherWordTest {
  @Test
  void theNameIsQuotedForTheShellOfItsSystem() {
    assertEquals("bin/dcore", Launcher.word("bin/dcore", false));
    assertEquals("'my apps/dcore'", Launcher.word("my apps/dcore", false));
    assertEquals("bin\\dcore.cmd", Launcher.word("bin\\dcore.cmd", true));
    assertEquals("\"C:\\my apps\\dcore\"", Launcher.word("C:\\my apps\\dcore", true));
  }
}
