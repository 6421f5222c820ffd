package dev.dcore.cli.agents;

import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.util.regex.Pattern;

/// Builds the hint that tells the user how to fetch the next page of a listing.
public final class NextPage {
  /// Characters that cmd or PowerShell interprets inside double quotes. No escape works in both.
  private static final Pattern WINDOWS_METACHARACTERS = Pattern.compile("[\"%!$`“”„]");

  private NextPage() {}

  /// Returns a hint that suggests the `--after` option.
  ///
  /// @param last the last key or name on the current page. It is untrusted input, so it is quoted
  ///   for the shell
  public static String after(String last) {
    return after(last, OperatingSystem.current());
  }

  static String after(String last, OperatingSystem system) {
    boolean unsafe =
        system == OperatingSystem.WINDOWS && WINDOWS_METACHARACTERS.matcher(last).find();
    return "there are more: continue with --after "
        + (unsafe ? "followed by the last name listed above" : Output.quoted(last))
        + "\n";
  }
}
