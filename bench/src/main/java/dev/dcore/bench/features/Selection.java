package dev.dcore.bench.features;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.SpanConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that select the cells of the table of features.
public final class Selection {
  /// The size of the values of the plain puts and gets, and of a small value.
  static final int SMALL_BYTES = 256;

  private static final List<Integer> CALLERS = List.of(1, 32);
  private static final List<Integer> SIZES = List.of(SMALL_BYTES, 100_000);
  private static final Duration TURN = Duration.ofMillis(200);

  @Option(
      names = "--row",
      paramLabel = "ROW",
      split = ",",
      description = "For features: measures only these rows, such as hot-key.")
  private List<String> rows = new ArrayList<>();

  @Option(
      names = "--via",
      paramLabel = "INTERFACE",
      split = ",",
      description = "For features: measures only through member, client, http or command.")
  private List<String> interfaces = new ArrayList<>();

  @Option(
      names = "--callers",
      paramLabel = "N",
      split = ",",
      description = "For features: the numbers of callers (default: 1,32).")
  private List<Integer> callers = CALLERS;

  @Option(
      names = "--bytes",
      paramLabel = "N",
      split = ",",
      description =
          "For features: the sizes of values (default: 256,100000). A row without large values"
              + " uses the first.")
  private List<Integer> sizes = SIZES;

  @Option(
      names = "--turn",
      paramLabel = "TIME",
      converter = SpanConverter.class,
      description = "For features: the length of a turn (default: 200ms). The warm-up scales too.")
  private Duration turn = TURN;

  /// Whether this is the published table.
  public boolean isDefault() {
    return rows.isEmpty()
        && interfaces.isEmpty()
        && callers.equals(CALLERS)
        && sizes.equals(SIZES)
        && turn.equals(TURN);
  }

  /// Rejects unknown names and numbers that are not positive.
  public void validate() throws CommandFailed {
    requireKnown("row", rows, Features.ALL.stream().map(Feature::name).toList());
    requireKnown("interface", interfaces, Stream.of(Via.values()).map(Via::word).toList());
    if (!turn.isPositive()
        || Stream.concat(callers.stream(), sizes.stream()).anyMatch(n -> n < 1)) {
      throw CommandFailed.usage("--callers, --bytes and --turn must be positive");
    }
  }

  private static void requireKnown(String kind, List<String> typed, List<String> known)
      throws CommandFailed {
    for (String each : typed) {
      if (!known.contains(each)) {
        throw CommandFailed.unknown(kind, each, known);
      }
    }
  }

  /// An upper estimate of the run's time on two idle cores.
  public int seconds() {
    double longer = Math.max(1, (double) turn.toNanos() / TURN.toNanos());
    return (int) (1_200 * longer * Math.max(1, callers.size() * sizes.size() / 4));
  }

  List<Feature> features() {
    return chosen(Features.ALL, Feature::name, rows);
  }

  List<Via> interfaces() {
    return chosen(List.of(Via.values()), Via::word, interfaces);
  }

  private static <T> List<T> chosen(List<T> all, Function<T, String> name, List<String> names) {
    return all.stream().filter(it -> names.isEmpty() || names.contains(name.apply(it))).toList();
  }

  List<Integer> callers() {
    return callers;
  }

  List<Integer> sizes(Feature feature) {
    return feature.sized() ? sizes : sizes.subList(0, 1);
  }

  Duration turn() {
    return turn;
  }
}
