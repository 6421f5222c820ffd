package dev.dcore.node.internal.base.evolution;

import dev.dcore.node.internal.base.Gzip;
import dev.dcore.node.internal.base.evolution.Substitutes.Place;
import dev.dcore.node.internal.base.evolution.Trees.Fields;
import dev.dcore.node.internal.base.evolution.Trees.Items;
import dev.dcore.node.internal.base.evolution.Trees.Text;
import dev.dcore.node.internal.base.evolution.Trees.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the data that this program would lose if it read a stored value and wrote it back. That
/// can happen if another version of the value's class wrote it. The check decodes and re-encodes
/// the value (a *round trip*, see [Reencoding]), and compares the result with the original.
///
/// Data is lost if the class drops a field, or silently replaces its value with a *substitute*,
/// such as a default for an unknown enum constant. `Substitutes` tells such replacements from
/// harmless reformatting.
///
/// @param afterRoundTrip the JSON after the round trip; null if it was not compared
/// @param lostFields the fields that the round trip loses
/// @param opaque true if the round trip loses data, but the fields cannot be identified because the
///   value is not JSON
record StoredValue(@Nullable Tree afterRoundTrip, List<LostField> lostFields, boolean opaque) {
  private static final StoredValue COMPLETE = new StoredValue(null, List.of(), false);

  /// One step of the path to a nested object.
  ///
  /// @param name the field name or map key; null for an element of a list
  /// @param equalsBefore the number of equal elements earlier in the list, to tell duplicates apart
  /// @param afterRoundTrip the nested value after the round trip
  record Step(@Nullable String name, int equalsBefore, Tree afterRoundTrip) {}

  /// A stored field that the class drops, or reads as a different value.
  ///
  /// @param path the path to `owner`, starting at the wrapper that [Trees#wrap] puts around the
  ///   root
  /// @param owner the stored object that has the field
  /// @param substitute the field's value after the round trip; null if the field is dropped
  record LostField(
      List<Step> path, Fields owner, String name, Tree value, @Nullable Tree substitute) {
    boolean isNull() {
      return value.equals(Trees.NULL);
    }
  }

  static StoredValue of(byte[] stored, Reencoding reencoding) {
    byte[] roundTripped = reencoding.keepsAllOf(stored) ? null : reencoding.attempt(stored);
    if (roundTripped == null || Arrays.equals(stored, roundTripped)) {
      return COMPLETE;
    }
    Tree tree = Trees.parse(stored);
    if (tree == null) {
      return new StoredValue(
          null, List.of(), shrinks(stored, roundTripped, reencoding.attempt(roundTripped)));
    }
    Tree afterRoundTrip = Trees.parse(roundTripped);
    if (afterRoundTrip == null) {
      return COMPLETE;
    }
    Fields wrapper = Trees.wrap(tree);
    boolean gzipped = Gzip.isPacked(stored);
    Walk walk =
        new Walk(new Substitutes(afterRoundTrip, () -> roundTrip(wrapper, gzipped, reencoding)));
    boolean _ = walk.losesKey(wrapper, Trees.wrap(afterRoundTrip).byName(), List.of());
    walk.replaced.addAll(findIgnoredFields(walk.dropped, tree, gzipped, reencoding));
    walk.replaced.addAll(findIgnoredFields(walk.nulls, tree, gzipped, reencoding));
    return new StoredValue(afterRoundTrip, walk.replaced, false);
  }

  private static @Nullable Tree roundTrip(Fields wrapper, boolean gzipped, Reencoding reencoding) {
    try {
      return Trees.parse(reencoding.attempt(Trees.print(Trees.unwrap(wrapper), gzipped)));
    } catch (IOException _) {
      return null;
    }
  }

  boolean isComplete() {
    return lostFields.isEmpty() && !opaque;
  }

  /// Guesses whether a round trip loses data from a value that is not JSON. Only lengths are
  /// compared, because the bytes may differ each time, for example with encryption. Data counts as
  /// lost if all of the following hold:
  ///
  /// - The first round trip shortens the value.
  /// - The first byte is unchanged. A change there indicates a conversion from an older format.
  /// - A second round trip leaves the length unchanged.
  private static boolean shrinks(byte[] stored, byte[] once, byte @Nullable [] twice) {
    try {
      byte[] before = Gzip.unpack(stored);
      byte[] after = Gzip.unpack(once);
      return after.length < before.length
          && (after.length == 0 || after[0] == before[0])
          && twice != null
          && Gzip.unpack(twice).length == after.length;
    } catch (IOException _) {
      return false;
    }
  }

  /// Walks a stored value and its round trip in parallel, and collects the fields that differ. If a
  /// list loses an element or a map loses a key, the field that holds the list or map counts as
  /// replaced.
  private static final class Walk {
    /// The non-null fields that are missing after the round trip.
    final List<LostField> dropped = new ArrayList<>();

    /// The null fields that are missing after the round trip.
    final List<LostField> nulls = new ArrayList<>();

    /// The fields whose values were replaced with substitutes.
    final List<LostField> replaced = new ArrayList<>();

    private final Substitutes substitutes;

    Walk(Substitutes substitutes) {
      this.substitutes = substitutes;
    }

    /// Returns whether this value is lost as a whole. Losses of single fields inside it are
    /// recorded instead.
    private boolean loses(Tree stored, Tree afterRoundTrip, List<Step> path, Place place) {
      if (stored.equals(afterRoundTrip)) {
        return false;
      } else if (stored instanceof Fields owner
          && afterRoundTrip instanceof Fields(Map<String, Tree> reencoded)) {
        return losesKey(owner, reencoded, path);
      } else if (stored instanceof Items(List<Tree> items)
          && afterRoundTrip instanceof Items(List<Tree> reencoded)) {
        return losesElement(items, reencoded, path, place.field());
      }
      return substitutes.isSubstituted(stored, List.of(afterRoundTrip), place);
    }

    /// Records the object's dropped and replaced fields. Returns true if the object is a map that
    /// loses a key, in which case the whole map counts as lost.
    boolean losesKey(Fields owner, Map<String, Tree> reencoded, List<Step> path) {
      Map<String, Tree> fields = owner.byName();
      List<String> names = List.copyOf(fields.keySet());
      Map<String, Tree> added = new LinkedHashMap<>(reencoded);
      names.forEach(added::remove);
      boolean dropsFields = !reencoded.keySet().containsAll(names);
      for (String name : names) {
        Tree value = fields.getOrDefault(name, Trees.NULL);
        Tree counterpart = reencoded.get(name);
        // Whether this field could be a type tag, which selects the class of the object.
        boolean mayNameType = counterpart != null && (dropsFields || name.equals(names.getFirst()));
        Place place =
            new Place(path.size() + ":" + name, mayNameType, other -> fields.put(name, other));
        LostField field = new LostField(path, owner, name, value, counterpart);
        if (counterpart != null) {
          if (loses(value, counterpart, append(path, new Step(name, 0, counterpart)), place)) {
            replaced.add(field);
          }
        } else if (field.isNull()) {
          nulls.add(field);
        } else {
          // The name has disappeared. It is either a map key that the class does not understand, a
          // field whose substitute is omitted or written under another name, or a dropped field.
          if (substitutes.classReads(value, place)
              && substitutes.isKeyLost(owner, name, List.copyOf(added.keySet()))) {
            return true;
          }
          boolean substituted =
              value instanceof Text
                  && substitutes.isSubstituted(value, List.copyOf(added.values()), place);
          (substituted ? replaced : dropped).add(field);
        }
      }
      return false;
    }

    /// Returns whether the round trip drops or replaces an element of the list.
    private boolean losesElement(
        List<Tree> items, List<Tree> reencoded, List<Step> path, String field) {
      Set<Tree> storedItems = new HashSet<>(items);
      Set<Tree> reencodedItems = new HashSet<>(reencoded);
      List<Tree> added =
          reencoded.stream().filter(each -> !storedItems.contains(each)).distinct().toList();
      Counterparts unpaired =
          new Counterparts(items, reencoded.stream().filter(StoredValue::isNested).toList());
      // Each distinct object or list among the stored elements must reappear, either as an object
      // or list or as a new string. If there are too few of those, an element was lost.
      if (storedItems.stream().filter(StoredValue::isNested).count()
          > unpaired.size() + added.stream().filter(Text.class::isInstance).count()) {
        return true;
      }
      Map<Tree, Integer> paired = new LinkedHashMap<>();
      for (int i = 0; i < items.size(); i++) {
        int index = i;
        Tree item = items.get(i);
        Place place = new Place(field, false, other -> items.set(index, other));
        if (isNested(item) && unpaired.size() > 0) {
          Tree counterpart = unpaired.take(item);
          int equalsBefore = paired.merge(counterpart, 1, Integer::sum) - 1;
          if (loses(
              item, counterpart, append(path, new Step(null, equalsBefore, counterpart)), place)) {
            return true;
          }
        } else if (!reencodedItems.contains(item)
            && substitutes.isSubstituted(item, item instanceof Text ? added : reencoded, place)) {
          return true;
        }
      }
      return false;
    }
  }

  private static boolean isNested(Tree tree) {
    return tree instanceof Fields || tree instanceof Items;
  }

  private static List<Step> append(List<Step> path, Step step) {
    return Stream.concat(path.stream(), Stream.of(step)).toList();
  }

  /// Returns the dropped fields that the class really ignores. A round trip also drops some fields
  /// that the class does read, such as a field stored under a former name. To tell the two kinds
  /// apart, each field is set to an invalid value: if decoding still succeeds, the class ignores
  /// the field.
  private static List<LostField> findIgnoredFields(
      List<LostField> dropped, Tree stored, boolean gzipped, Reencoding reencoding) {
    if (dropped.isEmpty() || ignores(dropped, stored, gzipped, reencoding)) {
      return dropped;
    }
    Map<String, List<LostField>> byName = new LinkedHashMap<>();
    dropped.forEach(each -> byName.computeIfAbsent(each.name, _ -> new ArrayList<>()).add(each));
    return byName.values().stream()
        .filter(fields -> ignores(fields, stored, gzipped, reencoding))
        .flatMap(List::stream)
        .toList();
  }

  private static boolean ignores(
      List<LostField> fields, Tree stored, boolean gzipped, Reencoding reencoding) {
    fields.forEach(each -> each.owner.byName().put(each.name, Substitutes.PROBE));
    try {
      return reencoding.attempt(Trees.print(stored, gzipped)) != null;
    } catch (IOException _) {
      return true; // The probe is nested too deeply. Keeping a field is the safe choice.
    } finally {
      fields.forEach(each -> each.owner.byName().put(each.name, each.value));
    }
  }
}
