package dev.dcore.spring;

import dev.dcore.node.Job;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/// Wraps a [JobWorker] or [TopicSubscriber] method: validates its signature, and invokes it with
/// the arguments that it declares. Immutable.
final class HandlerMethod {
  /// The parameter types that have a special meaning. A parameter of any other type receives the
  /// body of the job or message.
  private static final List<Class<?>> EXTRAS =
      List.of(Job.class, KeptMessage.class, TextTransaction.class);

  private final String subject;
  private final Method method;

  /// The kind of each parameter, in order: one of [#EXTRAS], or `Object.class` for the body.
  private final List<Class<?>> parameterKinds = new ArrayList<>();

  private final Body body;

  /// Validates the method's signature, and determines the type of the body.
  ///
  /// @param subject a description of the method, used as the prefix of error messages
  /// @param owner the bean's class, used to resolve type variables in the method's parameters
  /// @param declared the type in the bean's definition, which supplies the type arguments if
  ///   `owner` is generic
  /// @param extras the parameter types allowed in addition to the body
  /// @throws Misconfigured if the method cannot be a handler
  HandlerMethod(
      String subject,
      Class<?> owner,
      ResolvableType declared,
      Method method,
      List<Class<?>> extras) {
    this.subject = subject;
    this.method = method;
    requireSynchronous(subject, owner, method);
    ResolvableType body = ResolvableType.forClass(byte[].class);
    for (int i = 0; i < method.getParameterCount(); i++) {
      ResolvableType type = parameter(method, i, owner, declared);
      Class<?> kind = EXTRAS.contains(type.toClass()) ? type.toClass() : Object.class;
      if (parameterKinds.contains(kind) || (kind != Object.class && !extras.contains(kind))) {
        throw new Misconfigured(
            subject
                + " has an unsupported or duplicate parameter of type "
                + type.toClass().getSimpleName(),
            "declare at most one each of: the body, "
                + extras.stream().map(Class::getSimpleName).collect(Collectors.joining(", ")));
      }
      if (kind == Object.class) {
        body = type;
      } else if (kind == Job.class
          && !parameterKinds.contains(Object.class)
          && type.getGeneric().resolve() != null) {
        body = type.getGeneric();
      }
      parameterKinds.add(kind);
    }
    this.body = Body.of(body);
  }

  private static ResolvableType parameter(
      Method method, int index, Class<?> owner, ResolvableType declared) {
    ResolvableType declaringType = declared.as(method.getDeclaringClass());
    return owner.getTypeParameters().length > 0
            && declaringType.hasGenerics()
            && !declaringType.hasUnresolvableGenerics()
        ? ResolvableType.forType(method.getGenericParameterTypes()[index], declaringType)
        : ResolvableType.forMethodParameter(method, index, owner);
  }

  /// Checks that the method is `void`, and neither `@Async` nor a Kotlin suspending function.
  ///
  /// @throws Misconfigured if the method may return before its work is done
  static void requireSynchronous(String subject, Class<?> owner, Method method) {
    if (KotlinDetector.isSuspendingFunction(method)) {
      throw new Misconfigured(
          subject + " is a suspending function, so it would return before its work is done",
          "remove suspend, and wrap its body in runBlocking");
    }
    if (method.getReturnType() != void.class) {
      throw new Misconfigured(
          subject + " returns the type " + method.getReturnType().getSimpleName(),
          "make it void, and let it wait for its work");
    }
    if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(owner, Async.class)) {
      throw new Misconfigured(subject + " would return before its work is done", "remove @Async");
    }
  }

  Body body() {
    return body;
  }

  boolean takes(Class<?> extra) {
    return parameterKinds.contains(extra);
  }

  /// A handler method that is bound to a bean.
  @FunctionalInterface
  interface Bound {
    /// Invokes the method.
    ///
    /// @param extras an object for each parameter other than the body
    /// @throws Exception if the method throws
    void call(@Nullable Object body, Object... extras) throws Exception;
  }

  /// Binds the method to a bean.
  ///
  /// @param bean the bean, or its proxy if it has one
  /// @throws Misconfigured if the proxy cannot forward the call
  Bound bind(Object bean) {
    Method invocable;
    try {
      invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    } catch (IllegalStateException e) {
      throw unreachable(e);
    }
    if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
      throw unreachable(null);
    }
    ReflectionUtils.makeAccessible(invocable);
    return (body, extras) -> {
      try {
        invocable.invoke(
            bean, parameterKinds.stream().map(kind -> argument(kind, body, extras)).toArray());
      } catch (InvocationTargetException e) {
        ReflectionUtils.rethrowException(e.getTargetException());
      }
    };
  }

  private static @Nullable Object argument(Class<?> kind, @Nullable Object body, Object[] extras) {
    return kind == Object.class
        ? body
        : Arrays.stream(extras).filter(kind::isInstance).findFirst().orElseThrow();
  }

  private Misconfigured unreachable(@Nullable Throwable cause) {
    return new Misconfigured(
        subject + " cannot be called through the proxy of its bean",
        "make it neither private nor final, and declare it in an interface if the proxy has only"
            + " interfaces",
        cause);
  }
}
