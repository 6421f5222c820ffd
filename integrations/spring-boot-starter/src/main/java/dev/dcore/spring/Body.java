package dev.dcore.spring;

import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/// The payload type of a [JobWorker] or [TopicSubscriber] method.
///
/// @param type the type, with variables and wildcards resolved
record Body(ResolvableType type) {
  /// Types that JSON decodes to by default. If all type arguments are in this list, as in
  /// `List<String>`, the codec needs only the raw class.
  private static final List<Class<?>> PLAIN = List.of(Object.class, String.class, Boolean.class);

  private record ArrayOf(Type item) implements GenericArrayType {
    @Override
    public Type getGenericComponentType() {
      return item;
    }
  }

  static Body of(ResolvableType declared) {
    return new Body(resolve(declared, List.of()));
  }

  /// Replaces type variables and wildcards with concrete types.
  ///
  /// @param outer the types being resolved, to stop the recursion at a bound such as `T extends
  ///   Comparable<T>`
  private static ResolvableType resolve(ResolvableType type, List<Type> outer) {
    if (type.getType() instanceof Class || outer.contains(type.getType())) {
      return ResolvableType.forClass(ClassUtils.resolvePrimitiveIfNecessary(type.toClass()));
    }
    List<Type> path = new ArrayList<>(outer);
    path.add(type.getType());
    if (type.isArray()) {
      Type item = resolve(type.getComponentType(), path).getType();
      return ResolvableType.forType(item instanceof Class ? type.toClass() : new ArrayOf(item));
    }
    ResolvableType[] arguments =
        Arrays.stream(type.getGenerics())
            .map(it -> resolve(it, path))
            .toArray(ResolvableType[]::new);
    return arguments.length == 0
        ? ResolvableType.forClass(type.toClass())
        : ResolvableType.forClassWithGenerics(type.toClass(), arguments);
  }

  JobQueue<Object> queue(Dcore dcore, String name) {
    JobQueue<Object> queue = dcore.queue(name, raw());
    return isGeneric() ? queue.as(type.getType()) : queue;
  }

  KeptTopic<Object> topic(Dcore dcore, String name) {
    KeptTopic<Object> topic = dcore.durableTopic(name, raw());
    return isGeneric() ? topic.as(type.getType()) : topic;
  }

  @SuppressWarnings("unchecked") // Payloads are only passed to the handler, by reflection.
  private Class<Object> raw() {
    return (Class<Object>) type.toClass();
  }

  /// Whether a codec needs the type arguments in addition to the raw class.
  private boolean isGeneric() {
    return type.isArray()
        ? new Body(type.getComponentType()).isGeneric()
        : !Arrays.stream(type.getGenerics()).allMatch(each -> PLAIN.contains(each.toClass()));
  }

  /// Whether workers with these two payload types can decode each other's jobs.
  boolean sharesQueueWith(Body other) {
    return type.toClass() == byte[].class
        || other.type.toClass() == byte[].class
        || areCompatible(type, other.type);
  }

  /// Whether the two are different variants of a sealed type, so that no job suits both.
  boolean isSiblingOf(Body other) {
    Class<?> second = other.type.toClass();
    return !raw().isAssignableFrom(second)
        && !second.isAssignableFrom(raw())
        && Stream.concat(
                Arrays.stream(raw().getInterfaces()), Stream.ofNullable(raw().getSuperclass()))
            .anyMatch(parent -> parent.isSealed() && parent.isAssignableFrom(second));
  }

  private static boolean areCompatible(ResolvableType first, ResolvableType other) {
    if (first.equals(other)
        || isUntyped(first)
        || isUntyped(other)
        || (isNumber(first) && isNumber(other))) {
      return true;
    } else if (elementType(first).resolve() != null && elementType(other).resolve() != null) {
      return areCompatible(elementType(first), elementType(other));
    }
    return isCompatibleSupertype(first, other) || isCompatibleSupertype(other, first);
  }

  /// Returns whether `parent` is a supertype of `child` with compatible type arguments. Returns
  /// false if `parent` is sealed and has other subtypes, because a worker for `child` could not
  /// decode those.
  private static boolean isCompatibleSupertype(ResolvableType parent, ResolvableType child) {
    Class<?> raw = parent.toClass();
    if (!raw.isAssignableFrom(child.toClass())
        || (raw != child.toClass() && raw.isSealed() && raw.getPermittedSubclasses().length > 1)) {
      return false;
    } else if (parent.getType() instanceof Class) {
      return true; // A raw type takes any arguments.
    }
    for (int i = 0; i < parent.getGenerics().length; i++) {
      if (!areCompatible(parent.getGeneric(i), child.as(raw).getGeneric(i))) {
        return false;
      }
    }
    return true;
  }

  private static ResolvableType elementType(ResolvableType type) {
    return type.isArray() ? type.getComponentType() : type.asCollection().getGeneric();
  }

  private static boolean isNumber(ResolvableType type) {
    return Number.class.isAssignableFrom(ClassUtils.resolvePrimitiveIfNecessary(type.toClass()));
  }

  /// Whether the type can hold arbitrary JSON, or an arbitrary JSON object.
  private static boolean isUntyped(ResolvableType type) {
    Class<?> raw = type.toClass();
    return raw == Object.class
        || raw.getName().startsWith("tools.jackson.databind.")
        || (Map.class.isAssignableFrom(raw)
            && type.asMap().getGeneric(1).toClass() == Object.class);
  }

  /// Returns the type's name without packages and enclosing classes.
  @Override
  public String toString() {
    return type.toString().replaceAll("\\w+[.$]", "");
  }
}
