package dev.dcore.cli.agents;

import dev.dcore.cli.command.Output;
import dev.dcore.node.process.OperatingSystem;
import java.util.regex.Pattern;

/// Tells people how to continue a list that an agent returns in pages.
public final class NextPage {
  /// What cmd or PowerShell interprets between double quotes. No escape suits both.
  private static final Pattern ACTIVE_ON_WINDOWS = Pattern.compile("[\"%!$`“”„]");

  private NextPage() {}

  /// @param last the page's last key or name, which any client may have chosen
  public static String after(String last) {
    return after(last, OperatingSystem.current());
  }

  static String after(String last, OperatingSystem system) {
    boolean unsafe = system == OperatingSystem.WINDOWS && ACTIVE_ON_WINDOWS.matcher(last).find();
    return "there are more: continue with --after "
        + (unsafe ? "and the last one above" : Output.quoted(last))
        + "\n";
  }
}
