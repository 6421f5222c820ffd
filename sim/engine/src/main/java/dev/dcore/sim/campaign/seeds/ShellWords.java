package dev.dcore.sim.campaign.seeds;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes a replay command so that it can be pasted into a POSIX shell.
public final class ShellWords {
  private static final Pattern PLAIN = Pattern.compile("(?!#)[\\w@%+=:,./#-]+");

  private ShellWords() {}

  public static String join(List<String> words) {
    return words.stream()
        .map(word -> PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
