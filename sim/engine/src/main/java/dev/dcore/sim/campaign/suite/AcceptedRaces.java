package dev.dcore.sim.campaign.suite;

import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.base.TypedText;
import dev.dcore.sim.threads.races.Race;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the files of races that a team has accepted. Each line has a name, as for
/// `Simulated.acceptRace`, and `#` begins a comment.
final class AcceptedRaces {
  static final String FILE = "dcore-accepted-races.txt";

  private AcceptedRaces() {}

  /// Returns the names in the files of this directory and of all above it.
  ///
  /// @throws IllegalArgumentException if a file is unreadable or invalid
  static List<String> around(Path module) {
    List<String> names = new ArrayList<>();
    for (Path each = module.toAbsolutePath(); each != null; each = each.getParent()) {
      if (Files.exists(each.resolve(FILE))) {
        names.addAll(read(each.resolve(FILE)));
      }
    }
    return names;
  }

  private static List<String> read(Path file) {
    List<String> lines;
    try {
      lines = TypedText.decode(Files.readAllBytes(file)).lines().toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e, e);
    }
    List<String> names = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String name = TypedText.word(lines.get(i).replaceFirst("#.*", ""));
      if (Race.isName(name)) {
        names.add(name);
      } else if (!name.isEmpty()) {
        String problem =
            TypedText.firstSpoiltLine(name) > 0
                ? TypedText.SPOILT
                : "expected a name such as Stats.hits, not \"" + ShownText.of(name) + '"';
        throw new IllegalArgumentException(file + ":" + (i + 1) + ": " + problem);
      }
    }
    return names;
  }
}
