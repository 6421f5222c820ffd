package dev.dcore.node.internal.base.evolution;

import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.node.internal.base.Gzip;
import dev.dcore.node.internal.base.evolution.Trees.Fields;
import dev.dcore.node.internal.base.evolution.Trees.Items;
import dev.dcore.node.internal.base.evolution.Trees.Literal;
import dev.dcore.node.internal.base.evolution.Trees.Text;
import dev.dcore.node.internal.base.evolution.Trees.Tree;
import dev.dcore.node.internal.base.json.Shape;
import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Supplies default values when a user's CRDT class has gained fields that a stored state lacks.
/// The defaults come from the CRDT's initial state. They cover the state's own fields and those of
/// its nested records, but not the contents of a map, a list or a built-in CRDT. Thread-safe.
public final class Defaults {
  /// The default value of one field. `owner` is the path of field names that leads from the state
  /// to the record that contains the field.
  private record Default(List<String> owner, String name, Tree value) {}

  private final @Nullable Tree initial;
  private final List<Default> defaults = new ArrayList<>();
  private final Reencoding reencoding;

  /// @param encoded the encoded initial state, or null if it cannot be encoded
  public Defaults(Object initial, byte @Nullable [] encoded, Reencoding reencoding) {
    this.initial = Trees.parse(encoded);
    this.reencoding = reencoding;
    collect(initial, this.initial, List.of());
  }

  private void collect(Object value, @Nullable Tree tree, List<String> path) {
    if (!(tree instanceof Fields(Map<String, Tree> fields))
        || value.getClass().getPackageName().equals(Crdt.class.getPackageName())) {
      return;
    }
    fields.forEach((name, field) -> defaults.add(new Default(path, name, field)));
    for (Shape.Part part : parts(value)) {
      // Descend only into fields declared as records. A field of an interface type may hold a
      // different class than in the initial state, and the defaults would not apply to it.
      if (part.type.isRecord() && part.of(value) instanceof Record nested) {
        List<String> inner = Stream.concat(path.stream(), Stream.of(part.name)).toList();
        collect(nested, fields.get(part.name), inner);
      }
    }
  }

  private static List<Shape.Part> parts(Object value) {
    try {
      return value instanceof Record ? Shape.plain(value.getClass()).parts : List.of();
    } catch (InaccessibleObjectException _) {
      return List.of(); // The record's module does not allow reflection from this one.
    }
  }

  /// Fills in each field that the stored state lacks with its initial value, and returns the
  /// result.
  public byte[] complete(byte[] stored) throws IOException {
    Tree tree = Trees.parse(stored);
    List<Default> missing = missingIn(tree);
    if (tree == null || missing.isEmpty()) {
      return stored;
    }
    // A field may only seem to be missing, because it was renamed and the codec still reads its old
    // name. So decode and re-encode the state, and apply a default only if the field is still
    // unset.
    Tree reencoded = Trees.parse(reencoding.attempt(stored));
    for (Default field : missing) {
      Map<String, Tree> found = owner(reencoded, field);
      if (found == null || isZero(found.get(field.name))) {
        Objects.requireNonNull(owner(tree, field)).put(field.name, field.value);
      }
    }
    byte[] completed = Trees.print(tree, Gzip.isPacked(stored));
    // Keep the stored bytes if the defaults make them unreadable. That can happen when the stored
    // state and the initial state are of different subtypes.
    return reencoded != null && reencoding.attempt(completed) == null ? stored : completed;
  }

  /// Adds explicit nulls for the fields that the codec omitted, so that [#complete] does not later
  /// replace them with defaults.
  public byte[] withNulls(byte[] written) throws IOException {
    Tree tree = Trees.parse(written);
    List<Default> missing = missingIn(tree);
    if (tree == null || missing.isEmpty()) {
      return written;
    }
    missing.forEach(each -> Objects.requireNonNull(owner(tree, each)).put(each.name, Trees.NULL));
    byte[] explicit = Trees.print(tree, Gzip.isPacked(written));
    // Keep the nulls only if they do not change how the state decodes.
    boolean same = Objects.equals(Trees.parse(reencoding.attempt(explicit)), Trees.parse(written));
    return same ? explicit : written;
  }

  /// Estimates how much data a state holds. Counts its list elements, and the scalars that differ
  /// from their initial value (or from zero, if they have none).
  public int dataScore(byte[] encoded) {
    Tree tree = Trees.parse(encoded);
    return tree == null ? encoded.length : dataScore(tree, initial);
  }

  private static int dataScore(Tree tree, @Nullable Tree initial) {
    return switch (tree) {
      case Fields(Map<String, Tree> fields) -> {
        Map<String, Tree> initials = initial instanceof Fields object ? object.byName() : Map.of();
        yield fields.entrySet().stream()
            .mapToInt(each -> dataScore(each.getValue(), initials.get(each.getKey())))
            .sum();
      }
      case Items(List<Tree> items) ->
          items.size() + items.stream().mapToInt(each -> dataScore(each, null)).sum();
      case Text _, Literal _ -> (initial == null ? isZero(tree) : tree.equals(initial)) ? 0 : 1;
    };
  }

  private List<Default> missingIn(@Nullable Tree state) {
    List<Default> missing = new ArrayList<>();
    for (Default field : defaults) {
      Map<String, Tree> owner = owner(state, field);
      if (owner != null && !owner.containsKey(field.name)) {
        missing.add(field);
      }
    }
    return missing;
  }

  private static @Nullable Map<String, Tree> owner(@Nullable Tree state, Default field) {
    Tree at = state;
    for (String name : field.owner) {
      at = at instanceof Fields fields ? fields.byName().get(name) : null;
    }
    return at instanceof Fields fields ? fields.byName() : null;
  }

  /// Whether this is a value that codecs assign to a missing field.
  static boolean isZero(@Nullable Tree value) {
    return value == null
        || value.equals(new Text("\0"))
        || (value instanceof Literal(String text)
            && List.of("null", "false", "0", "0.0").contains(text));
  }
}
