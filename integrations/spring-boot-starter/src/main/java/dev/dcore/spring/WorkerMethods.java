package dev.dcore.spring;

import static dev.dcore.node.internal.assembly.options.Misconfigured.check;

import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptHandler;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Finds the [JobWorker] and [TopicSubscriber] methods of each bean, checks them, and hands them to
/// [Workers]. Thread-safe.
final class WorkerMethods implements DestructionAwareBeanPostProcessor {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerMethods.class);

  /// Maximum number of workers per method. Each worker costs a thread and, while idle, a pending
  /// request.
  private static final int CONCURRENCY_MAX = 1_000;

  /// A method with its display name.
  ///
  /// @param path the name, in the form `BEAN.METHOD`
  private record NamedMethod(String path, Method method) {}

  private record QueueWorker(Object bean, String path, String queue, Body body) {}

  private final ConfigurableListableBeanFactory beans;
  private final EmbeddedValueResolver placeholders;
  private final Map<Class<?>, List<Method>> methods = new ConcurrentHashMap<>();

  /// The subscriber methods, keyed by topic and subscriber name.
  private final Map<List<String>, NamedMethod> subscribers = new ConcurrentHashMap<>();

  /// The [JobWorker] methods with a concurrency above 0. Guarded by this.
  private final List<QueueWorker> queueWorkers = new ArrayList<>();

  /// The `Workers` bean. It is cached when the first annotated method is found, because it cannot
  /// be looked up while Spring is destroying beans.
  private volatile @Nullable Workers workers;

  WorkerMethods(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    this.placeholders = new EmbeddedValueResolver(beans);
  }

  /// Returns the annotated methods in an order that is the same in each JVM.
  static List<Method> of(Class<?> type) {
    if (!AnnotationUtils.isCandidateClass(type, JobWorker.class)
        || type.getName().startsWith("org.springframework.")) {
      return List.of();
    }
    ReflectionUtils.MethodFilter annotated =
        method ->
            AnnotatedElementUtils.hasAnnotation(method, JobWorker.class)
                || AnnotatedElementUtils.hasAnnotation(method, TopicSubscriber.class);
    return MethodIntrospector.selectMethods(type, annotated).stream()
        .sorted(Comparator.comparing(Method::toString))
        .toList();
  }

  private static Class<?> typeOf(Object bean) {
    return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return !(bean instanceof AopInfrastructureBean) // Skip scoped proxies; use their targets.
        && !methods.computeIfAbsent(typeOf(bean), WorkerMethods::of).isEmpty();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!requiresDestruction(bean)) {
      return bean;
    }
    Class<?> type = typeOf(bean);
    ResolvableType declared =
        beans.containsBeanDefinition(name)
            ? beans.getMergedBeanDefinition(name).getResolvableType()
            : ResolvableType.NONE;
    Supplier<Object> exposedBean = () -> exposedBean(bean, name);
    List<Consumer<Dcore>> starters = new ArrayList<>();
    for (Method method : methods.getOrDefault(type, List.of())) {
      String path = name + "." + method.getName();
      var worker = AnnotatedElementUtils.findMergedAnnotation(method, JobWorker.class);
      if (worker != null) {
        starters.add(worker(worker, path, type, declared, method, targetOf(bean), exposedBean));
      }
      var subscriber = AnnotatedElementUtils.findMergedAnnotation(method, TopicSubscriber.class);
      if (subscriber != null) {
        starters.add(subscriber(subscriber, path, type, declared, method, exposedBean));
      }
    }
    Workers registry = beans.getBean(Workers.class);
    workers = registry;
    registry.add(name, targetOf(bean), dcore -> starters.forEach(starter -> starter.accept(dcore)));
    return bean;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    Workers registry = workers;
    if (registry != null) {
      registry.remove(targetOf(bean));
      removeQueueWorkers(targetOf(bean));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Beans are compared by identity.
  private synchronized void removeQueueWorkers(Object bean) {
    queueWorkers.removeIf(each -> each.bean() == bean);
  }

  /// Registers a worker. Any worker of a queue may receive any of its jobs, so this fails if
  /// another worker takes a different variant. Unrelated types get only a warning, because they may
  /// be two views of the same jobs.
  private synchronized void addQueueWorker(QueueWorker candidate) {
    for (QueueWorker other : queueWorkers) {
      if (other.queue().equals(candidate.queue())
          && !other.body().sharesQueueWith(candidate.body())) {
        String problem =
            "%s(%s) and %s(%s) both work on the queue \"%s\", so each would get the other's jobs"
                .formatted(
                    other.path(),
                    other.body(),
                    candidate.path(),
                    candidate.body(),
                    candidate.queue());
        String remedy =
            "give each its own queue, or let one method take a sealed type and switch over it";
        if (other.body().isSiblingOf(candidate.body())) {
          throw new Misconfigured(problem, remedy);
        }
        LOG.warn("{}: {}", problem, remedy);
      }
    }
    queueWorkers.add(candidate);
  }

  /// Returns the bean as other beans see it, including any proxy. With a circular reference, this
  /// post-processor is given the bean without its proxy.
  @SuppressWarnings("ReferenceEquality") // Beans are compared by identity.
  private Object exposedBean(Object bean, String name) {
    Object singleton = beans.getSingleton(name);
    return singleton != null && targetOf(singleton) == targetOf(bean) ? singleton : bean;
  }

  private static Object targetOf(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : targetOf(target);
  }

  /// Validates a worker method, and returns a callback that starts its workers.
  private Consumer<Dcore> worker(
      JobWorker worker,
      String path,
      Class<?> type,
      ResolvableType declared,
      Method method,
      Object target,
      Supplier<Object> bean) {
    String subject = "@JobWorker method " + path;
    var handler =
        new HandlerMethod(
            subject, type, declared, method, List.of(Job.class, TextTransaction.class));
    String queue = resolve(subject, worker.queue());
    String concurrencyText = resolve(subject, worker.concurrencyString());
    int concurrency = check(subject, () -> concurrency(worker, concurrencyText));
    String timeoutText = resolve(subject, worker.visibilityTimeout());
    Duration timeout =
        timeoutText.isEmpty() ? null : check(subject, () -> TypedValues.duration(timeoutText));
    if (concurrency > 0) {
      addQueueWorker(new QueueWorker(target, path, queue, handler.body()));
    }
    return dcore -> {
      HandlerMethod.Bound bound = handler.bind(bean.get());
      JobHandler<Object> handle =
          handler.takes(TextTransaction.class)
              ? (body, job) -> transact(dcore, bound, body, job, job::ackIn)
              : (body, job) -> bound.call(body, job);
      JobQueue<Object> jobs = check(subject, () -> handler.body().queue(dcore, queue));
      for (int i = 0; i < concurrency; i++) {
        var _ =
            check(subject, () -> timeout == null ? jobs.work(handle) : jobs.work(handle, timeout));
      }
    };
  }

  private static int concurrency(JobWorker worker, String text) {
    String number = text.isEmpty() ? Integer.toString(worker.concurrency()) : text;
    if (!number.matches("[0-9]{1,9}") || Integer.parseInt(number) > CONCURRENCY_MAX) {
      throw new IllegalArgumentException(
          "the concurrency must be 0 to " + CONCURRENCY_MAX + ", not " + number);
    }
    return Integer.parseInt(number);
  }

  /// Calls a method inside a store transaction, and acknowledges the job or message in the same
  /// transaction.
  private static void transact(
      Dcore dcore,
      HandlerMethod.Bound method,
      Object body,
      Object delivery,
      Consumer<TextTransaction> acknowledge)
      throws Exception {
    var _ =
        dcore
            .keyValues()
            .transact(
                transaction -> {
                  method.call(body, delivery, transaction);
                  acknowledge.accept(transaction);
                  return true;
                });
  }

  /// Validates a subscriber method, and returns a callback that subscribes it to its topic.
  private Consumer<Dcore> subscriber(
      TopicSubscriber subscriber,
      String path,
      Class<?> type,
      ResolvableType declared,
      Method method,
      Supplier<Object> bean) {
    String subject = "@TopicSubscriber method " + path;
    var handler =
        new HandlerMethod(
            subject, type, declared, method, List.of(KeptMessage.class, TextTransaction.class));
    String topic = resolve(subject, subscriber.topic());
    String name = resolve(subject, subscriber.name());
    NamedMethod candidate = new NamedMethod(path, method);
    NamedMethod other = subscribers.putIfAbsent(List.of(topic, name), candidate);
    if (other != null && !other.equals(candidate)) {
      throw new Misconfigured(
          "%s and %s both subscribe to \"%s\" as \"%s\", so only one would get its messages"
              .formatted(other.path(), path, topic, name),
          "give each method its own name");
    }
    return dcore -> {
      HandlerMethod.Bound bound = handler.bind(bean.get());
      KeptTopic<Object> messages = check(subject, () -> handler.body().topic(dcore, topic));
      KeptHandler<Object> handle =
          handler.takes(TextTransaction.class)
              ? (body, message) ->
                  transact(dcore, bound, body, message, keys -> messages.ackIn(keys, message))
              : (body, message) -> bound.call(body, message);
      var _ = check(subject, () -> messages.subscribe(name, handle));
    };
  }

  private String resolve(String subject, String text) {
    String value =
        check(subject, () -> Objects.requireNonNullElse(placeholders.resolveStringValue(text), ""));
    return StartProperties.resolved(subject, value.strip());
  }
}
