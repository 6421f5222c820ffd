package dev.dcore.node.internal.base.json;

import dev.dcore.node.internal.base.json.Shape.Part;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Identifies the *exact* types: those whose values are always unchanged after being encoded and
/// decoded by [JsonRecords].
///
/// [CheckedFormat] normally verifies that round trip for each value, but skips the check for exact
/// types, which cover most messages. Failing to recognize an exact type is harmless, and only costs
/// an unnecessary check.
public final class ExactTypes extends ClassValue<Boolean> {
  private static final ExactTypes CACHE = new ExactTypes();

  /// The scalar types that are exact both as values and as map keys.
  private static final Set<Class<?>> KEYS =
      Set.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          UUID.class,
          Duration.class,
          Period.class,
          Instant.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          OffsetDateTime.class,
          ZonedDateTime.class);

  private static final Set<Class<?>> OTHER_SCALARS =
      Set.of(
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          URI.class,
          Locale.class,
          Currency.class,
          ZoneId.class);
  private static final Set<Class<?>> COLLECTIONS =
      Set.of(
          Collection.class,
          List.class,
          ArrayList.class,
          Set.class,
          HashSet.class,
          LinkedHashSet.class);
  private static final Set<Class<?>> MAPS = Set.of(Map.class, HashMap.class, LinkedHashMap.class);

  private ExactTypes() {}

  /// Returns whether the type is exact.
  public static boolean has(Class<?> type) {
    return CACHE.get(type);
  }

  @Override
  protected Boolean computeValue(Class<?> type) {
    try {
      return isExact(Declared.of(type), new ArrayList<>());
    } catch (RuntimeException _) {
      return false; // A record is inaccessible. The encoder reports that error.
    }
  }

  /// Returns whether a type is exact.
  ///
  /// @param outer the enclosing record types, which are tracked to detect recursion
  private static boolean isExact(Declared type, List<Class<?>> outer) {
    Class<?> raw = type.raw;
    Declared[] arguments = type.arguments();
    if (raw.isArray()) {
      return isExact(type.component(), outer);
    } else if (type.isRecord()) {
      return outer.contains(raw) ? raw.getTypeParameters().length == 0 : hasExactParts(type, outer);
    } else if (!Variants.of(raw).isEmpty()) {
      return Variants.of(raw).values().stream()
          .allMatch(each -> each.isRecord() && isExact(type.narrowedTo(each), outer));
    } else if (COLLECTIONS.contains(raw)) {
      return arguments.length == 1 && isExact(arguments[0], outer);
    } else if (MAPS.contains(raw)) {
      return arguments.length == 2 && isKey(arguments[0].raw) && isExact(arguments[1], outer);
    }
    return raw.isPrimitive() || isKey(raw) || OTHER_SCALARS.contains(raw);
  }

  private static boolean isKey(Class<?> type) {
    return KEYS.contains(type) || type.isEnum();
  }

  /// Returns whether all components of a record are exact. An `Optional` is accepted only directly
  /// as a component, because JSON cannot distinguish nested empty optionals.
  private static boolean hasExactParts(Declared record, List<Class<?>> outer) {
    List<Class<?>> path = new ArrayList<>(outer);
    path.add(record.raw);
    Map<Type, Declared> variables = record.variablesInside();
    for (Part part : Shape.plain(record.raw).parts) {
      Declared type = part.typeWith(variables);
      boolean exact =
          part.type == Optional.class
              ? isExact(type.argument(0), path)
              : Mapper.isOptional(part.type) || isExact(type, path);
      if (!exact) {
        return false;
      }
    }
    return true;
  }
}
