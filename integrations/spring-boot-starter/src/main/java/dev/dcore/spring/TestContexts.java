package dev.dcore.spring;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/// Marks the contexts that Spring's test framework starts, because only they may get a temporary
/// store. Only that framework loads this class, so no property of a deployment has the same effect.
final class TestContexts implements ContextCustomizerFactory {
  /// The name of the bean that marks a test's context.
  static final String MARK = "dcoreTestContext";

  /// A record, because Spring shares a context between tests whose customizers are equal.
  private record Mark() implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      context.getBeanFactory().registerSingleton(MARK, this);
    }
  }

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return new Mark();
  }
}
