package dev.dcore.spring;

import dev.dcore.node.Subscription;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.InstanceSupplier;
import org.springframework.beans.factory.support.InstantiationStrategy;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.ThrowingSupplier;

/// Registers the job workers and topic subscribers of [Subscription] beans with [Workers], so that
/// they start and stop with the application context.
///
/// This class wraps the code that creates such a bean, and captures every worker that the code
/// starts. A bean post-processor would run too late, when the worker has already requested a job.
/// It would also miss a worker that is referenced only from a lambda.
final class SubscriptionBeans implements BeanFactoryPostProcessor {
  /// Whether a bean of this type is a subscription, or a collection of them.
  static boolean matches(ResolvableType type) {
    ResolvableType element =
        type.isArray() ? type.getComponentType() : type.asCollection().getGeneric();
    return Subscription.class.isAssignableFrom(type.toClass())
        || Subscription.class.isAssignableFrom(element.toClass());
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (beans instanceof AbstractAutowireCapableBeanFactory factory) {
      factory.setInstantiationStrategy(new CapturingStrategy(factory.getInstantiationStrategy()));
    }
    // Also wrap instance suppliers. Beans that are registered programmatically or by AOT processing
    // are created by a supplier instead of a factory method.
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getBeanDefinition(name) instanceof AbstractBeanDefinition definition
          && definition.getInstanceSupplier() != null
          && matches(definition.getResolvableType())) {
        definition.setInstanceSupplier(new CapturingSupplier(definition.getInstanceSupplier()));
      }
    }
  }

  /// Wraps a bean's supplier to capture the workers that it starts.
  private record CapturingSupplier(Supplier<?> delegate) implements InstanceSupplier<Object> {
    @Override
    public Object get(RegisteredBean bean) {
      Supplier<?> createBean =
          delegate instanceof InstanceSupplier<?> supplier
              ? ThrowingSupplier.of(() -> supplier.get(bean))
              : delegate;
      return bean.getBeanFactory().getBean(Workers.class).collect(createBean);
    }

    @Override
    public @Nullable Method getFactoryMethod() {
      return delegate instanceof InstanceSupplier<?> supplier ? supplier.getFactoryMethod() : null;
    }
  }

  /// Wraps Spring's instantiation strategy to capture the workers that factory methods start.
  private record CapturingStrategy(InstantiationStrategy delegate)
      implements InstantiationStrategy {
    @Override
    public Object instantiate(
        RootBeanDefinition definition,
        @Nullable String name,
        BeanFactory beans,
        @Nullable Object factory,
        Method method,
        @Nullable Object... arguments) {
      Supplier<Object> createBean =
          () -> delegate.instantiate(definition, name, beans, factory, method, arguments);
      return matches(ResolvableType.forMethodReturnType(method))
          ? beans.getBean(Workers.class).collect(createBean)
          : createBean.get();
    }

    @Override
    public Object instantiate(
        RootBeanDefinition definition, @Nullable String name, BeanFactory beans) {
      return delegate.instantiate(definition, name, beans);
    }

    @Override
    public Object instantiate(
        RootBeanDefinition definition,
        @Nullable String name,
        BeanFactory beans,
        Constructor<?> constructor,
        Object... arguments) {
      return delegate.instantiate(definition, name, beans, constructor, arguments);
    }

    @Override
    public Class<?> getActualBeanClass(
        RootBeanDefinition definition, @Nullable String name, BeanFactory beans) {
      return delegate.getActualBeanClass(definition, name, beans);
    }
  }
}
