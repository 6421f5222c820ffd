package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Named locations for simulated machines, such as cloud regions or racks, and the [Link] between
/// each pair. Immutable. Invalid input throws an [IllegalArgumentException] with a message for the
/// user.
@Internal
public final class Regions {
  /// Maximum size of a latency table's file, enough for a matrix of 1,000 regions.
  private static final int FILE_BYTES_MAX = 16 << 20;

  private static final Pattern FILE = Pattern.compile("(?i).*(/.*|\\.(csv|tsv|txt))");

  private final List<String> names;
  private final List<Link> links;

  /// @param links the matrix of links in row-major order, with one row per source region
  public Regions(List<String> names, List<Link> links) {
    this.names = List.copyOf(names);
    this.links = List.copyOf(links);
  }

  /// Returns the regions that a user has specified.
  ///
  /// @param input the preset `rack` or `zones`, a list of cloud regions such as
  ///   `virginia,ireland,tokyo`, or the name of a CSV file
  public static Regions of(String input) {
    String word = TypedText.word(input);
    if (FILE.matcher(word).matches()) {
      return read(Path.of(word));
    }
    return switch (key(word)) {
      case "rack" -> parse(Presets.RACK);
      case "zones" -> parse(Presets.ZONES);
      default ->
          parse(Presets.CLOUD)
              .select(Pattern.compile("[,;]").splitAsStream(word).filter(Regions::isName).toList());
    };
  }

  /// Reads a file in the format of [#parse].
  public static Regions read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException("a table of round trips can have at most 16 MiB");
      }
      return parse(TypedText.decode(bytes));
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("there is no file " + file, e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /// Parses a CSV table of round-trip times in milliseconds. The table is either a matrix with the
  /// region names in its first row and column, or a list with the columns `from`, `to`, `rtt` and
  /// optionally `jitter` and `loss`.
  public static Regions parse(String csv) {
    return RoundTripTable.parse(
        csv, each -> System.err.println("dcore: warning: " + ShownText.of(each)));
  }

  public List<String> names() {
    return names;
  }

  /// Returns the index of a region, whatever the name's case, accents and punctuation.
  public int find(String name) {
    int index = names.stream().map(Regions::key).toList().indexOf(key(name));
    if (index < 0) {
      throw new IllegalArgumentException(
          "there is no region '" + TypedText.word(name) + "': use " + String.join(", ", names));
    }
    return index;
  }

  public Link link(int from, int to) {
    return links.get(from * names.size() + to);
  }

  /// Returns only these regions, in this order.
  public Regions select(List<String> wanted) {
    if (wanted.isEmpty()) {
      throw new IllegalArgumentException("name at least one region of " + String.join(", ", names));
    }
    List<Integer> indexes = new ArrayList<>();
    for (String name : wanted) {
      int index = find(name);
      if (indexes.contains(index)) {
        throw new IllegalArgumentException("name the region " + names.get(index) + " only once");
      }
      indexes.add(index);
    }
    return new Regions(
        indexes.stream().map(names::get).toList(),
        indexes.stream().flatMap(from -> indexes.stream().map(to -> link(from, to))).toList());
  }

  /// Returns a copy in which every link has this jitter, capped at the link's round-trip time.
  public Regions withJitter(Duration jitter) {
    return map(
        it ->
            new Link(
                it.roundTripNanos(), Math.min(jitter.toNanos(), it.roundTripNanos()), it.loss()));
  }

  /// Returns a copy in which every link loses this fraction of its messages.
  public Regions withLoss(double fraction) {
    return map(it -> new Link(it.roundTripNanos(), it.jitterNanos(), fraction));
  }

  private Regions map(UnaryOperator<Link> change) {
    return new Regions(names, links.stream().map(change).toList());
  }

  private static boolean isName(String text) {
    return !key(text).isEmpty();
  }

  /// Normalizes a name for comparison: keeps only its letters and digits, in lower case.
  static String key(String name) {
    StringBuilder key = new StringBuilder();
    Normalizer.normalize(name, Normalizer.Form.NFKD)
        .codePoints()
        .filter(Character::isLetterOrDigit)
        .forEach(key::appendCodePoint);
    return key.toString().toLowerCase(Locale.ROOT);
  }
}
