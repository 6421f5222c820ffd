package dev.dcore.checks.fakes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LockLost;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Backlog;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Dcore;
import dev.dcore.node.EventRefused;
import dev.dcore.node.Job;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.Node;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.client.DcoreClient;
import java.lang.reflect.Executable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that a user can supply every type that is reachable from `Dcore`: a handle by subclassing
/// it, and a value or an exception by constructing it.
class ReplaceableHandlesTest {
  /// Exceptions that appear in no signature, because they are unchecked, are subclasses, or only
  /// complete futures.
  private static final List<Class<?>> UNDECLARED =
      List.of(
          ChangeRefused.class,
          EventRefused.class,
          LockLost.class,
          MessageFailed.class,
          NotGranted.class,
          TooManyRequests.class);

  /// Final classes that only hold data, as a record does.
  private static final Set<Class<?>> VALUES =
      Set.of(
          Address.class, Backlog.class, Consistency.class, StableView.class, Strategy.Load.class);

  @Test
  void everyReachableTypeCanBeExtendedOrCreated() {
    Map<Class<?>, String> reached = new LinkedHashMap<>();
    Stream.concat(Stream.of(Dcore.class, Node.class, DcoreClient.class), UNDECLARED.stream())
        .forEach(root -> visit(root, "the roots", reached));

    assertTrue(reached.keySet().containsAll(List.of(Grant.class, Job.class)));
    assertEquals(
        List.of(),
        reached.keySet().stream()
            .filter(type -> !isSuppliable(type))
            .map(type -> type.getName() + ", reached from " + reached.get(type))
            .toList());
  }

  public static final class Final {}

  public abstract static class WithoutConstructor {
    WithoutConstructor() {}
  }

  public abstract static class WithFinalMethod {
    public final void call() {}
  }

  public abstract static class WithPackagePrivateMethod {
    abstract void call();
  }

  public abstract static class WithHiddenMethod {
    @Internal
    public abstract void call();
  }

  public static final class Unthrowable extends Exception {
    private static final long serialVersionUID = 1;

    Unthrowable() {}
  }

  @Test
  void eachObstacleIsFound() {
    assertEquals(
        List.of(),
        Stream.of(getClass().getDeclaredClasses())
            .filter(ReplaceableHandlesTest::isSuppliable)
            .toList());
  }

  private static void visit(Type type, String from, Map<Class<?>, String> reached) {
    switch (type) {
      case ParameterizedType generic -> {
        visit(generic.getRawType(), from, reached);
        Stream.of(generic.getActualTypeArguments()).forEach(each -> visit(each, from, reached));
      }
      case WildcardType wildcard ->
          Stream.of(wildcard.getUpperBounds(), wildcard.getLowerBounds())
              .flatMap(Stream::of)
              .forEach(bound -> visit(bound, from, reached));
      case GenericArrayType array -> visit(array.getGenericComponentType(), from, reached);
      case Class<?> array when array.isArray() -> visit(array.componentType(), from, reached);
      case Class<?> own when own.getName().startsWith("dev.dcore.") -> {
        if (reached.putIfAbsent(own, from) == null && !own.isAnnotationPresent(Internal.class)) {
          visitMembers(own, reached);
        }
      }
      default -> {}
    }
  }

  /// Parameters count too, since a user's callbacks receive handles.
  private static void visitMembers(Class<?> type, Map<Class<?>, String> reached) {
    for (Method method : type.getMethods()) {
      if (isForUsers(method) && !Modifier.isStatic(method.getModifiers())) {
        String from = type.getSimpleName() + "." + method.getName();
        visit(method.getGenericReturnType(), from, reached);
        Stream.of(method.getGenericParameterTypes(), method.getGenericExceptionTypes())
            .flatMap(Stream::of)
            .forEach(each -> visit(each, from, reached));
      }
    }
    if (type.isSealed() && !type.isEnum()) {
      Stream.of(type.getPermittedSubclasses())
          .forEach(each -> visit(each, type.getName(), reached));
    }
  }

  private static boolean isSuppliable(Class<?> type) {
    if (!Modifier.isPublic(type.getModifiers())) {
      return false;
    } else if (type.isInterface() || type.isEnum()) {
      return true; // The cases of a sealed interface are checked by themselves.
    }
    boolean isValue =
        type.isRecord() || Throwable.class.isAssignableFrom(type) || VALUES.contains(type);
    return isValue ? canBeCreated(type) : canBeExtended(type);
  }

  private static boolean canBeCreated(Class<?> type) {
    Stream<Method> factories =
        Stream.of(type.getMethods())
            .filter(each -> Modifier.isStatic(each.getModifiers()) && each.getReturnType() == type);
    return Stream.concat(Stream.of(type.getConstructors()), factories)
        .anyMatch(ReplaceableHandlesTest::isForUsers);
  }

  private static boolean canBeExtended(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers())
        && !type.isSealed()
        && Stream.of(type.getDeclaredConstructors())
            .anyMatch(each -> isForUsers(each) && each.getParameterCount() == 0)
        && Stream.<Class<?>>iterate(type, each -> each != Object.class, Class::getSuperclass)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .noneMatch(ReplaceableHandlesTest::blocksAFake);
  }

  private static boolean blocksAFake(Method method) {
    int modifiers = method.getModifiers();
    boolean taught = isForUsers(method) && !method.isAnnotationPresent(Deprecated.class);
    return Modifier.isAbstract(modifiers)
        ? !taught
        : isVisible(method) && Modifier.isFinal(modifiers);
  }

  private static boolean isForUsers(Executable member) {
    return isVisible(member) && !member.isAnnotationPresent(Internal.class);
  }

  private static boolean isVisible(Executable member) {
    return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }
}
