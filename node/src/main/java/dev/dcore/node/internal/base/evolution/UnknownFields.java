package dev.dcore.node.internal.base.evolution;

import dev.dcore.node.internal.base.Gzip;
import dev.dcore.node.internal.base.evolution.StoredValue.LostField;
import dev.dcore.node.internal.base.evolution.StoredValue.Step;
import dev.dcore.node.internal.base.evolution.Trees.Fields;
import dev.dcore.node.internal.base.evolution.Trees.Items;
import dev.dcore.node.internal.base.evolution.Trees.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Preserves unknown fields when a program reads a stored value and writes it back. A field is
/// unknown if this program's version of the class lacks it. Either a newer version added the field,
/// or this version removed it and a rollback would need it again.
///
/// Each unknown field is copied back into the object that it came from. A nested object is
/// recognized by its field name or map key, and a list element by its content. An object keeps its
/// unknown fields if the program moves it, and loses them if the program removes it. If the match
/// is ambiguous, the write is refused.
///
/// Sometimes decoding replaces a value with a *substitute*, such as a default for an unknown enum
/// constant (see [Substitutes]). The original value is then restored, unless the program has
/// changed the field.
///
/// Unknown fields that are null are copied too, because a reader would give a missing field its
/// initial value instead of null. A null that cannot be copied is dropped without refusing the
/// write, since it usually marks a field that is not in use yet.
public final class UnknownFields {
  /// Thrown if a write would lose an unknown field, or attach it to the wrong object.
  public static final class WouldBeLost extends Exception {
    private static final long serialVersionUID = 1;

    private WouldBeLost(String message) {
      super(message);
    }
  }

  /// The new value, wrapped so that its root can be treated as a field.
  private final Fields written;

  /// All objects and lists in the new value, indexed by content.
  private final Map<Tree, List<Tree>> writtenIndex;

  /// All objects and lists in the values that were read, indexed by content.
  private final Map<Tree, List<Tree>> readIndex = new HashMap<>();

  /// The fields to add to each object. They are added only at the end, because objects are matched
  /// by content, and adding a field earlier would break later matches.
  private final IdentityHashMap<Fields, Map<String, Tree>> additions = new IdentityHashMap<>();

  private final IdentityHashMap<Fields, List<String>> nulls = new IdentityHashMap<>();

  private UnknownFields(Tree written) {
    this.written = Trees.wrap(written);
    this.writtenIndex = index(written, new HashMap<>());
  }

  /// Returns whether a stored value has unknown fields.
  ///
  /// @param reencoding decodes a value with this program's class and encodes it again, which drops
  ///   the unknown fields
  public static boolean areIn(byte[] stored, Reencoding reencoding) {
    return !StoredValue.of(stored, reencoding).isComplete();
  }

  /// Throws if decoding the value replaces any field with a substitute other than null or zero.
  ///
  /// Custom CRDTs need this check, because they later merge this program's copy of a value with the
  /// original. If the copy merely lacks a field, the merge prefers the original. A substitute,
  /// however, looks like real data, and could win.
  public static void requireNoSubstitute(byte[] stored, Reencoding reencoding) throws WouldBeLost {
    for (LostField field : StoredValue.of(stored, reencoding).lostFields()) {
      if (!Defaults.isZero(field.substitute())) {
        throw lost(field, "it has");
      }
    }
  }

  /// Copies the unknown fields of the old values, `read`, into the new value, `written`, and
  /// returns the result.
  ///
  /// @throws WouldBeLost if a field cannot be preserved. The message names the field, and is meant
  ///   to be embedded in a longer error message
  public static byte[] carry(List<byte[]> read, byte[] written, Reencoding reencoding)
      throws WouldBeLost {
    List<StoredValue> values = read.stream().map(each -> StoredValue.of(each, reencoding)).toList();
    if (values.stream().allMatch(StoredValue::isComplete)) {
      return written;
    }
    Tree tree = Trees.parse(written);
    if (tree == null || values.stream().anyMatch(StoredValue::opaque)) {
      throw new WouldBeLost("it has data that this program's codec drops");
    }
    UnknownFields fields = new UnknownFields(tree);
    for (int i = 0; i < read.size(); i++) {
      Tree afterRoundTrip = values.get(i).afterRoundTrip();
      index(
          afterRoundTrip != null ? afterRoundTrip : Trees.parse(reencoding.attempt(read.get(i))),
          fields.readIndex);
    }
    for (StoredValue value : values) {
      Map<Tree, List<Tree>> valueIndex = index(value.afterRoundTrip(), new HashMap<>());
      for (LostField field : value.lostFields()) {
        if (field.isNull()) {
          fields.addNull(field, valueIndex);
        } else {
          fields.add(field, valueIndex);
        }
      }
    }
    boolean gzipped = Gzip.isPacked(written) || read.stream().anyMatch(Gzip::isPacked);
    byte[] carried =
        fields.additions.isEmpty() ? written : fields.print(written, gzipped, reencoding);
    return fields.nulls.isEmpty() ? carried : fields.printWithNulls(carried, gzipped, reencoding);
  }

  private static Map<Tree, List<Tree>> index(@Nullable Tree tree, Map<Tree, List<Tree>> index) {
    if (tree != null && (tree instanceof Fields || tree instanceof Items)) {
      index.computeIfAbsent(tree, _ -> new ArrayList<>()).add(tree);
      tree.children().forEach(child -> index(child, index));
    }
    return index;
  }

  private void add(LostField field, Map<Tree, List<Tree>> valueIndex) throws WouldBeLost {
    if (owner(field, valueIndex) instanceof Fields owner && isUntouched(field, owner)) {
      Tree other =
          additions
              .computeIfAbsent(owner, _ -> new LinkedHashMap<>())
              .put(field.name(), field.value());
      if (other != null && !other.equals(field.value())) {
        throw lost(field, "its concurrent values differ in");
      }
    }
  }

  private void addNull(LostField field, Map<Tree, List<Tree>> valueIndex) {
    try {
      if (owner(field, valueIndex) instanceof Fields owner) {
        nulls.computeIfAbsent(owner, _ -> new ArrayList<>()).add(field.name());
      }
    } catch (WouldBeLost _) {
      // The list element that had this null was changed. Treat it as a new element, and drop the
      // null.
    }
  }

  /// Returns whether the program writes the field back as it read it, in which case the stored
  /// value can be restored.
  ///
  /// @throws WouldBeLost if the program has edited a list or map that it could read only in part
  private static boolean isUntouched(LostField field, Fields owner) throws WouldBeLost {
    Tree writtenValue = owner.byName().get(field.name());
    Tree read = field.substitute();
    if (Objects.equals(writtenValue, read)) {
      return true;
    } else if (writtenValue != null
        && !writtenValue.children().isEmpty()
        && (read instanceof Items || read instanceof Fields)) {
      throw lost(field, "the write changes");
    }
    return false;
  }

  /// Finds the object in the written value to which an unknown field belongs.
  ///
  /// @return null if the program has removed that object
  private @Nullable Tree owner(LostField field, Map<Tree, List<Tree>> valueIndex)
      throws WouldBeLost {
    Tree at = written;
    boolean ambiguous = false;
    for (Step step : field.path()) {
      Tree next = child(at, step);
      // If the object is no longer in its old place, look for it elsewhere by its content.
      if (next == null
          && isUnique(step.afterRoundTrip(), valueIndex)
          && isUnique(step.afterRoundTrip(), writtenIndex)) {
        next = writtenIndex.getOrDefault(step.afterRoundTrip(), List.of()).getFirst();
      }
      // If the element is gone and the list has a new one, the program may have either edited or
      // replaced the element, so the match is ambiguous.
      ambiguous = next == null && (ambiguous || hasNewElement(at));
      at = next;
    }
    if (ambiguous) {
      throw lost(field, "the write changes or replaces a list element with");
    }
    return at;
  }

  private static @Nullable Tree child(@Nullable Tree parent, Step step) {
    if (parent instanceof Fields(Map<String, Tree> fields) && step.name() != null) {
      Tree child = fields.get(step.name());
      return Trees.NULL.equals(child) ? null : child;
    } else if (parent instanceof Items(List<Tree> items) && step.name() == null) {
      return items.stream()
          .filter(step.afterRoundTrip()::equals)
          .skip(step.equalsBefore())
          .findFirst()
          .orElse(null);
    }
    return null;
  }

  private static boolean isUnique(Tree content, Map<Tree, List<Tree>> index) {
    return count(content, index) == 1;
  }

  private boolean hasNewElement(@Nullable Tree list) {
    return list instanceof Items(List<Tree> items)
        && items.stream().anyMatch(each -> count(each, writtenIndex) > count(each, readIndex));
  }

  private static int count(Tree content, Map<Tree, List<Tree>> index) {
    return index.getOrDefault(content, List.of()).size();
  }

  /// Adds the unknown fields, and encodes the result. The fields must not change what this program
  /// decodes, so the result is checked against `plain`, the value without them.
  private byte[] print(byte[] plain, boolean gzipped, Reencoding reencoding) throws WouldBeLost {
    additions.forEach((owner, fields) -> fields.forEach(owner.byName()::put));
    try {
      byte[] carried = Trees.print(Trees.unwrap(written), gzipped);
      if (Objects.equals(Trees.parse(reencoding.of(carried)), Trees.parse(reencoding.of(plain)))) {
        return carried;
      }
    } catch (IOException | RuntimeException _) {
      // Fall through and refuse the write. This can happen if the object now has a different
      // subtype, which reads one of the copied fields.
    }
    throw new WouldBeLost(
        "it has fields that this program's class lacks, and the new value cannot hold them");
  }

  private byte[] printWithNulls(byte[] carried, boolean gzipped, Reencoding reencoding) {
    nulls.forEach(
        (owner, names) -> names.forEach(it -> owner.byName().putIfAbsent(it, Trees.NULL)));
    try {
      return print(carried, gzipped, reencoding);
    } catch (WouldBeLost _) {
      return carried;
    }
  }

  private static WouldBeLost lost(LostField field, String messageStart) {
    return new WouldBeLost(
        "%s the field \"%s\", which this program's class %s"
            .formatted(
                messageStart,
                field.name(),
                field.substitute() == null ? "lacks" : "cannot read in full"));
  }
}
