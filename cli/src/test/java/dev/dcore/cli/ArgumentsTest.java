package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.testing.Needs;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  @Test
  void invalidUtf8IsRefused() throws Exception {
    Main.requireUtf8("UTF-8", "put", "имя");
    assertRefused("argument 2 is not UTF-8: write a key as base64:", "UTF-8", "a\uFFFD");
  }

  @Test
  @Needs("posix")
  void inAnotherLocaleOnlyAsciiIsAccepted() throws Exception {
    Main.requireUtf8("ISO-8859-1", "put", "name");
    assertRefused("argument 2 is not ASCII, and the locale's", "ISO-8859-1", "kÃ¤se");
  }

  private static void assertRefused(String reason, String encoding, String argument) {
    CommandFailed refused =
        assertThrows(CommandFailed.class, () -> Main.requireUtf8(encoding, "put", argument));
    assertEquals(2, refused.exitCode());
    assertTrue(String.valueOf(refused.getMessage()).startsWith(reason), refused::getMessage);
  }
}
