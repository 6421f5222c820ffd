package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.Agent;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A `MockMaker` of Mockito that creates a subclass wherever that intercepts as much as an inline
/// mock would. Subclasses also work for the JDK's classes, and they leave the mocked class
/// unchanged, so later seeds can reuse it.
final class HybridMockMaker implements InvocationHandler {
  private static final String INLINE =
      "org.mockito.internal.creation.bytebuddy.InlineByteBuddyMockMaker";

  private final Object subclassing;
  private final Class<?> inlineType;

  /// Null until it is needed, because it is slow to start.
  private @Nullable Object inlining;

  private HybridMockMaker(Object subclassing, Class<?> inlineType) {
    this.subclassing = subclassing;
    this.inlineType = inlineType;
  }

  static Object around(Object subclassing) {
    ClassLoader loader = subclassing.getClass().getClassLoader();
    try {
      Class<?> inlineType = loader.loadClass(INLINE);
      return Proxy.newProxyInstance(
          loader, inlineType.getInterfaces(), new HybridMockMaker(subclassing, inlineType));
    } catch (ClassNotFoundException _) {
      return subclassing;
    }
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments)
      throws Throwable {
    try {
      Object maker = makerFor(method, arguments == null ? null : arguments[0]);
      Object result =
          method.getDeclaringClass().isInstance(maker) ? method.invoke(maker, arguments) : null;
      if (result != null && method.getName().equals("createMock")) {
        copyFieldsOfJdk(setting(method, arguments[0], "getSpiedInstance"), result);
      }
      return result;
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }

  private Object makerFor(Method method, @Nullable Object first)
      throws ReflectiveOperationException {
    boolean inlines =
        switch (method.getName()) {
          case "isTypeMockable" -> needsInlining((Class<?>) Objects.requireNonNull(first));
          case "createMock", "createSpy", "createMockType" ->
              needsInlining(
                  (Class<?>) Objects.requireNonNull(setting(method, first, "getTypeToMock")));
          case "getHandler", "resetMock" ->
              inlining != null
                  && inlineType.getMethod("getHandler", Object.class).invoke(inlining, first)
                      != null;
          case "createStaticMock", "createConstructionMock" -> {
            if (first instanceof Class<?> type
                && !(type.getClassLoader() instanceof ProcessLoader)) {
              throw ProcessInstrumentation.refuseToChange(type);
            }
            yield true;
          }
          // Only the inline maker knows the kinds of mock that a later version adds.
          default -> inlining != null || method.getName().startsWith("create");
        };
    if (!inlines) {
      return subclassing;
    } else if (inlining == null) {
      inlining = inlineType.getConstructor().newInstance();
    }
    return inlining;
  }

  private static @Nullable Object setting(Method create, @Nullable Object settings, String getter)
      throws ReflectiveOperationException {
    return create.getParameterTypes()[0].getMethod(getter).invoke(settings);
  }

  /// Mockito copies the other fields to a spy. Without its agent, it cannot reach these.
  private static void copyFieldsOfJdk(@Nullable Object original, Object spy)
      throws IllegalAccessException {
    for (Class<?> type = original == null ? null : original.getClass();
        type != null;
        type = type.getSuperclass()) {
      Class<?> owner = type;
      if (owner.getModule().isNamed() && owner != Object.class) {
        for (Field each : Carrier.outside(() -> openedFields(owner))) {
          each.set(spy, each.get(original));
        }
      }
    }
  }

  private static List<Field> openedFields(Class<?> type) {
    Agent.open(type);
    return Stream.of(type.getDeclaredFields())
        .filter(each -> !Modifier.isStatic(each.getModifiers()) && each.trySetAccessible())
        .toList();
  }

  /// An inline mock cannot intercept what a class inherits from the JDK, and a subclass cannot
  /// intercept final methods. If a class has both, this warns and chooses the subclass.
  private static boolean needsInlining(Class<?> mocked) {
    if (Modifier.isFinal(mocked.getModifiers()) || mocked.isSealed()) {
      return true;
    }
    List<Class<?>> types =
        Stream.<Class<?>>iterate(
                mocked, each -> each != null && each != Object.class, Class::getSuperclass)
            .toList();
    for (Class<?> type : types) {
      if (Stream.of(type.getDeclaredMethods()).anyMatch(HybridMockMaker::isFinal)) {
        if (types.getLast().getClassLoader() instanceof ProcessLoader) {
          return true;
        }
        Objects.requireNonNull(Carrier.current())
            .home()
            .warn("a mock runs the real final methods of " + type.getName());
      }
    }
    return false;
  }

  private static boolean isFinal(Method method) {
    int callable = Modifier.PUBLIC | Modifier.PROTECTED;
    int flags = method.getModifiers();
    boolean isOfJdk = method.getDeclaringClass().getModule().isNamed();
    return (flags & (Modifier.FINAL | Modifier.STATIC | Modifier.PRIVATE)) == Modifier.FINAL
        && !method.isSynthetic()
        && (!isOfJdk || (flags & callable) != 0);
  }
}
