package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.threads.agent.RawFields;
import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Saves and restores global state for the model checker. Global state belongs to no node. It
/// consists of the objects that service factories, properties and clients have captured, and the
/// static fields of the protocol's classes ([OwnClasses]).
///
/// This state is usually constant. If it does change, for example because it records a history for
/// a property to check, it becomes part of every cluster state. States are compared by their
/// *fingerprints*, which are serialized forms of their object graphs.
final class Globals {
  private final Lookup<Object, Integer> constants = Lookup.identity();
  private final Lookup<Object, Integer> globalObjectIds = Lookup.identity();

  /// The latest saved copy of each object. Snapshots reuse it while the object is unchanged.
  private final Lookup<Object, Snapshot.Part> parts = Lookup.identity();

  private final List<Object> objects;
  private final Fingerprint initial;
  private final List<Snapshot.Static> statics = new ArrayList<>();
  private final List<Snapshot.Static> mutableStatics = new ArrayList<>();
  private final Interner<Packed, Snapshot> states = new Interner<>();
  private long sizeBytes;

  /// Records the current global state as state 0.
  ///
  /// @param roots the objects from which the captured state is reachable
  /// @param extraClasses classes of the protocol in addition to those of `roots`
  Globals(List<Object> roots, List<Class<?>> extraClasses) {
    Stream.concat(roots.stream().<Class<?>>map(Object::getClass), extraClasses.stream())
        .map(Class::getNestHost)
        .filter(type -> !Shape.isJdk(type))
        .distinct()
        .flatMap(type -> OwnClasses.around(type).stream())
        .distinct()
        .forEach(this::addStatics);
    initial = new Fingerprint(constants, Lookup.identity(), false);
    roots.forEach(initial::add);
    statics.forEach(each -> initial.field(each.base(), each.slot()));
    initial.objects().forEach(each -> globalObjectIds.put(each, globalObjectIds.size()));
    objects = initial.objects().stream().filter(each -> Shape.of(each).changes()).toList();
    int _ = current(this::fingerprint);
  }

  private void addStatics(Class<?> type) {
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
        initialize(type);
        add(RawFields.base(field), field);
      } else if (type.isEnum() && !field.isSynthetic()) {
        Stream.of(type.getEnumConstants()).forEach(constant -> add(constant, field));
      }
    }
  }

  private void add(Object base, Field field) {
    Snapshot.Static found = new Snapshot.Static(base, Slot.of(field));
    statics.add(found);
    if (!Modifier.isFinal(field.getModifiers())) {
      mutableStatics.add(found);
    }
  }

  private static void initialize(Class<?> type) {
    try {
      Class.forName(type.getName(), true, type.getClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      throw new NotCheckable(type.getName() + " cannot be initialized: " + e);
    }
  }

  /// Returns a new fingerprint in which global objects appear only as ids.
  Fingerprint fingerprint() {
    return new Fingerprint(constants, globalObjectIds, true);
  }

  /// Takes a snapshot of an object graph, excluding the global objects that it refers to.
  Snapshot snapshot(Object root) {
    return Snapshot.of(List.of(root), List.of(), globalObjectIds, parts);
  }

  int constants() {
    return constants.size();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  void restore(int state) {
    states.get(state).restore();
  }

  /// Returns the id of the current global state.
  ///
  /// @param nodes a function that fingerprints the nodes whose code has just run. It is used to
  ///   check that no mutable object of a node has leaked into the global state
  int current(Supplier<Fingerprint> nodes) {
    if (objects.isEmpty() && mutableStatics.isEmpty() && states.size() > 0) {
      return 0;
    }
    Fingerprint fingerprint = new Fingerprint(constants, globalObjectIds, false);
    objects.forEach(each -> fingerprint.writeContent(each, initial.placeOf(each)));
    mutableStatics.forEach(each -> fingerprint.field(each.base(), each.slot()));
    requireNoSharing(fingerprint, nodes);
    Packed key = fingerprint.packed();
    return states.number(
        key,
        () -> {
          Snapshot snapshot = Snapshot.of(objects, mutableStatics, Lookup.identity(), parts);
          sizeBytes += key.length() + snapshot.sizeBytes();
          return snapshot;
        });
  }

  private static void requireNoSharing(Fingerprint fingerprint, Supplier<Fingerprint> nodes) {
    List<Object> added = fingerprint.objects().stream().filter(Globals::isMutable).toList();
    if (added.isEmpty()) {
      return;
    }
    Fingerprint nodeFingerprint = nodes.get();
    for (Object each : added) {
      if (nodeFingerprint.contains(each)) {
        throw new NotCheckable(
            "a node shares its mutable "
                + each.getClass().getSimpleName()
                + " through "
                + fingerprint.placeOf(each).describe()
                + ": share only immutable values");
      }
    }
  }

  /// Whether an object can change. Byte arrays count as immutable, because by convention they are
  /// not modified once shared.
  private static boolean isMutable(Object object) {
    return Shape.of(object).changes() && !(object instanceof byte[]);
  }
}
