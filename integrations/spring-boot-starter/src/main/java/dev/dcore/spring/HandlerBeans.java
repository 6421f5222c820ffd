package dev.dcore.spring;

import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.beans.factory.support.ScopeNotActiveException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.util.ClassUtils;

/// Ensures that each bean with a handler method is instantiated, even if it is lazy, scoped or a
/// prototype. A handler method is one annotated with [JobWorker], [TopicSubscriber] or
/// [OnOneInstance]. It runs only while its bean exists, and Spring would not create such a bean
/// unless another bean used it. Thread-safe.
final class HandlerBeans
    implements DestructionAwareBeanPostProcessor,
        SmartInitializingSingleton,
        DisposableBean,
        ApplicationListener<ContextClosedEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerBeans.class);

  /// The backoff for recreating a bean after its scope has destroyed it. Even the first attempt is
  /// delayed, because the scope may still be destroying other beans, and does not report when it
  /// has finished.
  private static final BackoffPolicy RECREATE_BACKOFF =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(30).toNanos());

  private final ApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final Map<Class<?>, Boolean> hasHandlersByType = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  /// The names of the beans that have handler methods and were instantiated at least once.
  private final Set<String> created = ConcurrentHashMap.newKeySet();

  /// The beans that are created again when their scope destroys them.
  private final Set<String> scoped = ConcurrentHashMap.newKeySet();

  /// Temporary instances of prototype beans, by bean name. This class creates them so that their
  /// handlers run. It destroys a stand-in when the application creates its own instance of the
  /// bean.
  private final Map<String, Object> standIns = new ConcurrentHashMap<>();

  HandlerBeans(ApplicationContext context, ConfigurableListableBeanFactory beans) {
    this.context = context;
    this.beans = beans;
  }

  static boolean hasHandlers(Class<?> type) {
    try {
      return !WorkerMethods.of(type).isEmpty() || !OneInstanceCheck.methodsOf(type).isEmpty();
    } catch (IllegalStateException | LinkageError _) {
      return false; // A lazy bean may refer to classes that are not on the class path.
    }
  }

  /// Returns the declared type of a bean without instantiating it, or `Void` if the type is
  /// unknown.
  static Class<?> declaredType(ConfigurableListableBeanFactory beans, String name) {
    try {
      return Objects.requireNonNullElse(beans.getType(name, false), Void.class);
    } catch (BeansException | IllegalStateException | LinkageError _) {
      return Void.class; // A lazy bean may refer to classes that are not on the class path.
    }
  }

  private boolean hasHandlersCached(Class<?> type) {
    return hasHandlersByType.computeIfAbsent(
        ClassUtils.getUserClass(type), HandlerBeans::hasHandlers);
  }

  @Override
  public void afterSingletonsInstantiated() {
    if (!beans.getBean(DcoreProperties.class).enabled()) {
      return;
    }
    BeanClasses classes = new BeanClasses(beans);
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
          && !definition.isAbstract()) {
        Class<?> type = declaredType(beans, name);
        if (created.contains(name)
            || hasHandlersCached(type)
            || isRefreshedSubscription(definition, type)) {
          create(name, definition);
        } else if (!Modifier.isFinal(type.getModifiers())) {
          createIfSubtypeHasHandlers(name, definition, type, classes);
        }
      }
    }
  }

  /// Whether the bean is a [Subscription] in the refresh scope, and so must be recreated after a
  /// refresh. In other scopes, such as a request, a subscription is meant to end with the scope.
  private static boolean isRefreshedSubscription(RootBeanDefinition definition, Class<?> type) {
    return "refresh".equals(definition.getScope()) && Subscription.class.isAssignableFrom(type);
  }

  /// Creates a bean whose declared type has no handler methods, if its factory may return a subtype
  /// that does have them.
  private void createIfSubtypeHasHandlers(
      String name, RootBeanDefinition definition, Class<?> type, BeanClasses classes) {
    Method factory = definition.getResolvedFactoryMethod();
    // With the prefix "&", Spring looks up a FactoryBean itself instead of its product.
    Class<?> factoryType = declaredType(beans, "&" + name);
    if (FactoryBean.class.isAssignableFrom(factoryType)) {
      factory = ClassUtils.getMethod(factoryType, "getObject");
    } else if (beans.containsSingleton(name)
        || (definition.getFactoryMethodName() == null
            && definition.getInstanceSupplier() == null)) {
      return; // The declared type is already the bean's concrete class.
    }
    Class<?> origin = factory == null ? type : factory.getDeclaringClass();
    if (origin.getName().startsWith("org.springframework.") && origin != FactoryBean.class) {
      return;
    }
    List<Class<?>> producedTypes =
        factory == null ? List.of() : classes.possibleResultTypes(factory, type);
    if (producedTypes.stream().anyMatch(this::hasHandlersCached)) {
      create(name, definition);
    } else if (producedTypes.isEmpty()
        && classes.subtypes(type, origin).stream().anyMatch(this::hasHandlersCached)) {
      try {
        create(name, definition);
      } catch (BeansException e) {
        // `classes.subtypes` found a subtype with handlers by scanning packages, but the factory
        // may never return that subtype. So fail startup only if the bean turned out to have
        // handlers, or is misconfigured.
        if (created.contains(name) || e.getCause() instanceof Misconfigured) {
          throw e;
        }
        LOG.warn("{} cannot be created, so its worker and scheduled methods will not run", name, e);
      }
    }
  }

  private void create(String name, RootBeanDefinition definition) {
    if (definition.isPrototype()) {
      createStandIn(name);
      return;
    }
    try {
      var _ = beans.getBean(name);
    } catch (ScopeNotActiveException _) {
      LOG.warn(
          "The methods of {} run only while it exists in the scope \"{}\": move them to a singleton",
          name,
          definition.getScope());
      return;
    }
    if (!definition.isSingleton()) {
      scoped.add(name);
      beans.getBean(Workers.class).expectReplacements();
    }
  }

  private void createStandIn(String name) {
    if (created.contains(name)) {
      return;
    }
    try {
      standIns.put(name, beans.getBean(name));
    } catch (BeansException e) {
      if (e.contains(Misconfigured.class)) {
        throw e;
      }
      // Only warn, because the application may create the prototype later, with arguments.
      LOG.warn(
          "The methods of the prototype {} run only once the application creates it: {}",
          name,
          e.getMessage());
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (hasHandlersCached(bean.getClass()) && beans.containsBeanDefinition(name)) {
      created.add(name);
      Object standIn = standIns.remove(name);
      if (standIn != null) {
        beans.destroyBean(name, standIn);
      }
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof Subscription || hasHandlersCached(bean.getClass());
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (scoped.contains(name)) {
      Thread.ofVirtual().name("dcore-recreate").start(() -> recreate(name));
    }
  }

  private void recreate(String name) {
    try {
      for (int retries = 0;
          !closed.await(RECREATE_BACKOFF.pauseNanos(retries, Math::max), TimeUnit.NANOSECONDS);
          retries++) {
        if (tryRecreate(name)) {
          return;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Recreates a bean, and returns false if that must be retried. Synchronized, so that the context
  /// cannot start closing meanwhile.
  private synchronized boolean tryRecreate(String name) {
    try {
      if (closed.getCount() > 0 && beans.containsBeanDefinition(name)) {
        var _ = beans.getBean(name);
      }
      return true;
    } catch (RuntimeException e) {
      LOG.error("{} cannot be created again, so its methods do not run; retrying", name, e);
      return false;
    }
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      destroy();
    }
  }

  /// Stops recreating beans. This also covers a failed start, after which Spring calls this method
  /// but publishes no [ContextClosedEvent].
  @Override
  public synchronized void destroy() {
    closed.countDown();
  }
}
