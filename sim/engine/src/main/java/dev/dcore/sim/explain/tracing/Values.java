package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Words;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.agent.Agent;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Formats the arguments and results of calls on dcore. It reads fields, because the program's
/// `toString` could change the run.
final class Values {
  private static final int DEPTH_MAX = 4;
  private static final int ELEMENTS_MAX = 8;
  private static final int CHARACTERS_MAX = 200;

  private Values() {}

  static String of(@Nullable Object value) {
    try {
      return of(value, 0);
    } catch (RuntimeException | LinkageError _) {
      return "?"; // A field's class may be missing, and tracing must not change the run.
    }
  }

  private static String of(@Nullable Object value, int depth) {
    if (value == null || depth > DEPTH_MAX) {
      return value == null ? "null" : "…";
    }
    Class<?> type = value.getClass();
    boolean isOfJdk = type.getClassLoader() == null;
    return switch (value) {
      case String text -> '"' + Words.shortened(text, CHARACTERS_MAX) + '"';
      case byte[] bytes -> Payload.of(bytes, 0, bytes.length).toString();
      case Enum<?> constant -> constant.name();
      case Duration time -> time.toString().substring(2).toLowerCase(Locale.ROOT);
      case Optional<?> maybe -> maybe.map(it -> of(it, depth)).orElse("nothing");
      case Map.Entry<?, ?> entry when isOfJdk ->
          of(entry.getKey(), depth) + "=" + of(entry.getValue(), depth);
      case Map<?, ?> map when isOfJdk -> of(map.entrySet(), depth);
      case Collection<?> all when isOfJdk -> list(all.stream().map(each -> of(each, depth + 1)));
      case Object[] array -> list(Stream.of(array).map(each -> of(each, depth + 1)));
      case Number _, Boolean _, Character _, Temporal _, UUID _ when isOfJdk -> value.toString();
      case Object _ when OwnFrames.isOfProduct(type.getName()) && !type.isRecord() ->
          nameOf(value).orElse(type.getSimpleName());
      default ->
          type.getSimpleName()
              + list(
                  Stream.of(type.getDeclaredFields())
                      .filter(
                          each -> !Modifier.isStatic(each.getModifiers()) && !each.isSynthetic())
                      .filter(each -> !isOfJdk && each.trySetAccessible())
                      .map(
                          each -> each.getName() + "=" + of(Privates.get(each, value), depth + 1)));
    };
  }

  private static String list(Stream<String> elements) {
    var first = elements.limit(ELEMENTS_MAX + 1).toList();
    return first.stream()
        .limit(ELEMENTS_MAX)
        .collect(Collectors.joining(", ", "[", first.size() > ELEMENTS_MAX ? ", …]" : "]"));
  }

  /// Returns how one of dcore's objects describes itself, such as `the queue "mails"`.
  static Optional<String> nameOf(Object handle) {
    try {
      return handle.getClass().getMethod("toString").getDeclaringClass() == Object.class
          ? Optional.empty()
          : Optional.of(handle.toString());
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Calls a method of one of dcore's objects. Returns null if it has no such method.
  static @Nullable Object ask(Object receiver, String name) {
    for (Class<?> type = receiver.getClass(); type != null; type = type.getSuperclass()) {
      try {
        var method = type.getDeclaredMethod(name);
        Agent.open(type);
        method.setAccessible(true);
        return method.invoke(receiver);
      } catch (NoSuchMethodException _) {
        // A superclass may have it.
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
    return null;
  }
}
