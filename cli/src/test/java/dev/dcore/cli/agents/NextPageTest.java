package dev.dcore.cli.agents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class NextPageTest {
  private static final String MORE = "there are more: continue with --after ";

  @Test
  void aNameThatAShellOfWindowsWouldInterpretIsNotOfferedForPasting() {
    assertEquals(
        MORE + Output.quoted("a & b") + "\n", NextPage.after("a & b", OperatingSystem.WINDOWS));
    for (String name : List.of("$(a)", "%PATH%", "a\"&b", "a`")) {
      assertEquals(MORE + Output.quoted(name) + "\n", NextPage.after(name, OperatingSystem.LINUX));
      assertEquals(
          MORE + "followed by the last name listed above\n",
          NextPage.after(name, OperatingSystem.WINDOWS));
    }
  }
}
