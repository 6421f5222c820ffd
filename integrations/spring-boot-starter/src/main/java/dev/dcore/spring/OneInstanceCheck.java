package dev.dcore.spring;

import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Validates the methods annotated with [OnOneInstance], which restricts a scheduled method to one
/// instance of the application. Startup fails if such a method has no schedule, is asynchronous, or
/// would be run on every instance by another scheduler bean.
final class OneInstanceCheck implements BeanPostProcessor {
  private static final Logger LOG = LoggerFactory.getLogger(OneInstanceCheck.class);

  private final ListableBeanFactory beans;
  private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

  OneInstanceCheck(ListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    Class<?> type = ClassUtils.getUserClass(bean);
    if (!checked.contains(type)) {
      for (Method method : methodsOf(type)) {
        check(type, method, "The @OnOneInstance method " + beanName + "." + method.getName());
      }
      checked.add(type);
    }
    return bean;
  }

  static List<Method> methodsOf(Class<?> type) {
    if (type.getName().startsWith("org.springframework.")) {
      return List.of();
    }
    return Stream.of(
            ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
        .filter(method -> has(method, OnOneInstance.class))
        .toList();
  }

  private void check(Class<?> type, Method method, String subject) {
    if (!has(method, Scheduled.class) && !has(method, Schedules.class)) {
      throw new Misconfigured(subject + " has no schedule", "add @Scheduled");
    }
    HandlerMethod.requireSynchronous(subject, type, method);
    String[] processors =
        beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false);
    if (processors.length == 0) {
      // Only a warning, because applications turn scheduling off for tests or on some instances.
      LOG.warn("{} does not run without @EnableScheduling", subject);
    }
    for (String processor : processors) {
      if (!beans.isTypeMatch(processor, OneInstanceProcessor.class)) {
        throw new Misconfigured(
            subject + " would be run on every instance by the bean " + processor,
            "use @EnableScheduling instead of that bean");
      }
    }
  }

  private static boolean has(AnnotatedElement element, Class<? extends Annotation> annotation) {
    return AnnotatedElementUtils.hasAnnotation(element, annotation);
  }
}
