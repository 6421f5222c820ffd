package dev.dcore.node.internal.base.evolution;

import dev.dcore.node.internal.base.evolution.Trees.Fields;
import dev.dcore.node.internal.base.evolution.Trees.Items;
import dev.dcore.node.internal.base.evolution.Trees.Literal;
import dev.dcore.node.internal.base.evolution.Trees.Text;
import dev.dcore.node.internal.base.evolution.Trees.Tree;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects stored JSON values that the program's class silently replaces with a *substitute*, such
/// as a default for an unknown enum constant. Writing the object back would lose such a value.
/// [StoredValue] must distinguish this loss from harmless changes, where the class only reformats
/// or recomputes a value.
///
/// The test is a *probe*: replace the value with nonsense, then decode and re-encode the document
/// (a *round trip*). If the nonsense gives the same result as the original value, the class did not
/// understand the original either.
final class Substitutes {
  /// A value of the wrong type for any field, except a field that accepts arbitrary JSON.
  static final Tree PROBE =
      new Items(List.of(new Items(List.of(new Fields(Map.of("?", new Items(List.of())))))));

  /// A marker by which the nonsense string is recognized after a round trip. It consists of digits,
  /// so that it survives a class that changes case or strips punctuation.
  private static final String MARK = "7319046285";

  private static final Text NONSENSE = new Text("?" + MARK);

  /// Maximum number of probes per stored value, since each probe re-encodes the whole value. Beyond
  /// the limit, a changed string counts as lost only if a probe has already found a substitute.
  private static final int PROBES_MAX = 256;

  /// The location of a value in the stored tree.
  ///
  /// @param field an id for the nearest enclosing field, made of its depth and name
  /// @param mayNameType whether the value may be a type tag, which selects the class of its object
  /// @param set a function that overwrites the value in the tree
  record Place(String field, boolean mayNameType, Consumer<Tree> set) {}

  private final Tree baseline;
  private final Supplier<@Nullable Tree> roundTrip;

  // Whether the class reads each field. This cache and the three below avoid a probe for each
  // element of a long list.
  private final Map<String, Boolean> isRead = new HashMap<>();
  private final Set<String> fieldsWithoutSubstitute = new HashSet<>();
  private final Map<List<Object>, Boolean> isLost = new HashMap<>();
  private final Set<String> understoodKeys = new HashSet<>();

  private int probes;
  private boolean hasSubstitute;

  /// @param baseline the result of a round trip of the unmodified document
  /// @param roundTrip a function that decodes and re-encodes the document as it currently is,
  ///   including any value that a probe has replaced. It returns null if decoding fails
  Substitutes(Tree baseline, Supplier<@Nullable Tree> roundTrip) {
    this.baseline = baseline;
    this.roundTrip = roundTrip;
  }

  /// Returns whether the class replaces this stored value with a substitute, and so loses it.
  /// Stored nulls and zeros never count as lost, because classes replace them to apply defaults.
  ///
  /// @param candidates the values that the stored value may have become in the round trip
  boolean isSubstituted(Tree stored, List<Tree> candidates, Place place) {
    if (Defaults.isZero(stored) || stored.equals(new Text(""))) {
      return false;
    }
    if (stored instanceof Fields || stored instanceof Items) {
      // An object or list is lost if it had content and became null.
      return candidates.equals(List.of(Trees.NULL)) && !stored.children().isEmpty();
    }
    if (stored instanceof Literal(String text)
        && candidates.stream().anyMatch(each -> isEquivalent(each, text))) {
      return false;
    }
    if (stored instanceof Literal
        || candidates.stream().anyMatch(each -> truncates(each, stored))) {
      // A number, boolean or timestamp has changed. That is a loss unless the class computes it.
      return classReads(stored, place);
    }
    // A string has changed. Probe to find out whether it was substituted or only reformatted.
    return (place.mayNameType || classReads(stored, place))
        && !fieldsWithoutSubstitute.contains(place.field)
        && isLost.computeIfAbsent(
            List.of(place.field, stored), _ -> isLost(stored, candidates, place));
  }

  /// Returns whether the class reads the field, instead of computing or ignoring it. A class that
  /// reads the field fails to decode a value of the wrong type, so that is what this method tests.
  boolean classReads(Tree stored, Place place) {
    return isRead.computeIfAbsent(
        place.field, _ -> probes >= PROBES_MAX || probe(place, PROBE, stored) == null);
  }

  private boolean isLost(Tree stored, List<Tree> candidates, Place place) {
    if (probes >= PROBES_MAX) {
      return hasSubstitute;
    }
    Tree probed = probe(place, NONSENSE, stored);
    if (!treatsNonsenseAlike(probed, List.of())) {
      // The class rejected the nonsense or kept it, so it never substitutes values in this field.
      fieldsWithoutSubstitute.add(place.field);
    }
    boolean lost = treatsNonsenseAlike(probed, candidates);
    hasSubstitute |= lost;
    return lost;
  }

  /// Returns whether the class drops or replaces a map key because it does not understand the key.
  /// `owner` is the JSON object that contains the key. The result is false if the class does not
  /// read that object as a map.
  ///
  /// @param added the keys that appear in `owner` only after the round trip
  boolean isKeyLost(Fields owner, String key, List<String> added) {
    Map<String, Tree> entries = owner.byName();
    if (understoodKeys.contains(key)
        || probes >= PROBES_MAX
        || (added.isEmpty() && Defaults.isZero(entries.get(key)))) {
      return false;
    }
    Map<String, Tree> before = new LinkedHashMap<>(entries);
    try {
      // Rename the key to nonsense. If that makes no difference, the class ignores its meaning.
      entries.put(NONSENSE.text(), Objects.requireNonNull(entries.remove(key)));
      if (treatsNonsenseAlike(probe(), added.stream().<Tree>map(Text::new).toList())) {
        // Tell a map from a record: only a map decodes, and so rejects, an unknown key's value.
        entries.put(NONSENSE.text(), PROBE);
        if (probe() == null) {
          return true;
        }
      }
      understoodKeys.add(key);
      return false;
    } finally {
      entries.clear();
      entries.putAll(before);
    }
  }

  /// Returns whether the class treated the nonsense the same way as the original value. Two
  /// conditions must hold for `probed`, the result of the round trip with the nonsense:
  ///
  /// - The nonsense does not appear in it.
  /// - No value in `candidates` has become rarer than in the baseline, so the class has produced
  ///   the same substitute again.
  ///
  /// This counts leaves instead of comparing whole trees, because a set may change its order and a
  /// default may be random.
  private boolean treatsNonsenseAlike(@Nullable Tree probed, List<Tree> candidates) {
    if (probed == null) {
      return false;
    }
    Map<Tree, Integer> before = countLeaves(baseline, new HashMap<>());
    Map<Tree, Integer> after = countLeaves(probed, new HashMap<>());
    return after.keySet().stream()
            .noneMatch(
                each ->
                    each instanceof Text(String text)
                        && text.contains(MARK)
                        && !before.containsKey(each))
        && candidates.stream()
            .allMatch(each -> after.getOrDefault(each, 0) >= before.getOrDefault(each, 0));
  }

  private @Nullable Tree probe(Place place, Tree replacement, Tree stored) {
    place.set.accept(replacement);
    try {
      return probe();
    } finally {
      place.set.accept(stored);
    }
  }

  private @Nullable Tree probe() {
    probes++;
    return roundTrip.get();
  }

  /// Counts the occurrences of each leaf. Field names count as strings.
  private static Map<Tree, Integer> countLeaves(Tree tree, Map<Tree, Integer> counts) {
    if (tree instanceof Fields(Map<String, Tree> fields)) {
      fields.keySet().forEach(name -> counts.merge(new Text(name), 1, Integer::sum));
    } else if (!(tree instanceof Items)) {
      counts.merge(tree, 1, Integer::sum);
    }
    tree.children().forEach(child -> countLeaves(child, counts));
    return counts;
  }

  /// Whether a timestamp has lost precision, as in a `Date`, which holds only milliseconds.
  private static boolean truncates(Tree candidate, Tree stored) {
    if (!(stored instanceof Text(String exact) && candidate instanceof Text(String rounded))
        || !rounded.regionMatches(0, exact, 0, "2000-01-01T00:00:00.000".length())) {
      return false;
    }
    try {
      return !Instant.parse(exact).equals(Instant.parse(rounded));
    } catch (DateTimeParseException _) {
      return false;
    }
  }

  /// Returns whether `candidate` represents the same value as the stored literal, such as `1.0` for
  /// `1`. A number that became a string or an object is assumed to be a lossless conversion, such
  /// as from a timestamp to a date.
  private static boolean isEquivalent(Tree candidate, String literal) {
    try {
      return !(candidate instanceof Literal(String text))
          || new BigDecimal(text).compareTo(new BigDecimal(literal)) == 0;
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
