package dev.dcore.sim.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/// Finds the state that a test's class keeps outside its test methods.
final class Fixtures {
  /// Types that are immutable, or that a test uses for totals over all seeds.
  private static final Pattern HARMLESS =
      Pattern.compile(
          "java\\.lang\\.String|java\\.(time|util\\.concurrent\\.atomic)\\..*|.*\\.Logger");

  private Fixtures() {}

  /// Whether the test has setup or teardown methods. If so, repeating a seed is unsafe: the first
  /// call may use up a fixture, or a teardown check may count the seed twice.
  static boolean hasLifecycle(Object test) {
    return Stream.of(BeforeAll.class, BeforeEach.class, AfterEach.class, AfterAll.class)
        .anyMatch(annotation -> has(test, annotation));
  }

  /// Describes a fixture that JUnit creates for each test, but that all seeds of a test share.
  static Optional<String> sharedBySeeds(List<Object> instances) {
    Stream<String> methods =
        Stream.of(BeforeEach.class, AfterEach.class)
            .filter(annotation -> instances.stream().anyMatch(test -> has(test, annotation)))
            .map(annotation -> "@" + annotation.getSimpleName() + " runs only once for all seeds");
    Stream<String> fields =
        instances.stream()
            .flatMap(
                test ->
                    ReflectionSupport.findFields(
                        test.getClass(), Fixtures::holdsState, HierarchyTraversalMode.TOP_DOWN)
                        .stream())
            .map(field -> "all seeds share the field " + field.getName());
    return Stream.concat(methods, fields)
        .findFirst()
        .map(text -> text + ", so one seed can hide another's failure");
  }

  private static boolean has(Object test, Class<? extends Annotation> annotation) {
    return !AnnotationSupport.findAnnotatedMethods(
            test.getClass(), annotation, HierarchyTraversalMode.TOP_DOWN)
        .isEmpty();
  }

  private static boolean holdsState(Field field) {
    Class<?> type = field.getType();
    boolean isHarmless =
        Modifier.isFinal(field.getModifiers())
            && (type.isPrimitive() || type.isEnum() || HARMLESS.matcher(type.getName()).matches());
    return !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && !isHarmless;
  }
}
