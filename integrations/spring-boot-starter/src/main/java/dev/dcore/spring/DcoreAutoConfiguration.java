package dev.dcore.spring;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.Application;
import dev.dcore.node.Codec;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.options.ClientStart;
import dev.dcore.node.internal.assembly.options.MemberStart;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Provides the bean `dcore`, a [Node] or a [DcoreClient], unless the application has its own
/// [Dcore].
///
/// The bean is closed when beans are destroyed, not in a lifecycle phase. By then the web server,
/// schedulers and listeners have stopped, and so have all beans that depend on it.
@Api
@AutoConfiguration
@Import(ElectionsConfiguration.class)
public final class DcoreAutoConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(DcoreAutoConfiguration.class);

  private static final String BEAN = "dcore";

  /// The role that the properties select for this instance.
  private enum Mode {
    MEMBER,
    CLIENT,
    DISABLED;

    static Mode of(boolean enabled, boolean client) {
      return !enabled ? DISABLED : client ? CLIENT : MEMBER;
    }

    /// Binds the properties directly, because the [DcoreProperties] bean does not exist yet.
    static Mode of(ConditionContext context) {
      Binder binder = Binder.get(context.getEnvironment());
      return of(
          binder
              .bind(
                  "dcore.enabled", Bindable.of(Boolean.class), new TypedValues(BindHandler.DEFAULT))
              .orElseGet(() -> true),
          binder
              .bind("dcore.client", DcoreProperties.Client.class)
              .map(DcoreProperties.Client::isConfigured)
              .orElseGet(() -> false));
    }
  }

  DcoreAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(Dcore.class)
  @Conditional(IsMember.class)
  static class Member {
    @Bean
    TemporaryDirectory dcoreTemporaryDirectory() {
      return new TemporaryDirectory();
    }

    @Bean(BEAN)
    @Lazy(false) // The cluster needs this member even if no bean uses it.
    Node dcore(
        DcoreProperties properties,
        List<Application> applications,
        List<NodeCustomizer> customizers,
        TemporaryDirectory temporary,
        ConfigurableApplicationContext context)
        throws InterruptedException {
      prepare(Mode.MEMBER, properties, context.getBeanFactory());
      Codec codec = Codecs.named(properties.codec(), context);
      Consumer<NodeBuilder> configure =
          builder -> {
            builder.codec(codec);
            applications.forEach(builder::application);
            customizers.forEach(each -> each.customize(builder));
          };
      Node node =
          new MemberStart(
                  properties.start(),
                  context.getEnvironment()::getProperty,
                  configure,
                  context.containsBean(TestContexts.MARK) ? temporary::path : null)
              .start();
      LOG.info(
          "The member {} listens on {}, with its data in {}",
          node.name(),
          node.address(),
          node.dataDirectory().toAbsolutePath());
      // Announce the shutdown to the other members as soon as it begins. When all instances stop at
      // once, this makes the faster instances stay up, so that the slower ones still have a quorum.
      context.addApplicationListener(
          event -> {
            if (event instanceof ContextClosedEvent && event.getSource().equals(context)) {
              node.announceShutdown();
            }
          });
      return Readiness.await(node, properties.startTimeout());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(Dcore.class)
  @Conditional(IsClient.class)
  static class Client {
    @Bean(BEAN)
    DcoreClient dcore(DcoreProperties properties, ConfigurableApplicationContext context)
        throws InterruptedException {
      ConfigurableListableBeanFactory beans = context.getBeanFactory();
      prepare(Mode.CLIENT, properties, beans);
      if (beans.getBeanNamesForType(Application.class, true, false).length > 0) {
        throw new Misconfigured(
            "dcore.client makes this instance a client, but only a member runs an Application",
            "remove either dcore.client or the beans of that type");
      }
      Codec codec = Codecs.named(properties.codec(), context);
      DcoreClient client = ClientStart.start(properties.start()).withCodec(codec);
      return Readiness.await(client, properties.startTimeout());
    }
  }

  private static void prepare(
      Mode beanMode, DcoreProperties properties, ConfigurableListableBeanFactory beans) {
    requireSupported(SpringBootVersion.getVersion());
    // With Spring's AOT processing, the mode was chosen at build time, and the properties may have
    // changed since.
    if (beanMode != Mode.of(properties.enabled(), properties.client().isConfigured())) {
      throw new Misconfigured(
          "The application was built as a "
              + beanMode.name().toLowerCase(Locale.ROOT)
              + ", which contradicts dcore.enabled or dcore.client",
          "give Spring's AOT processing the same values of these properties");
    }
    // Destroy executors before this bean. They wait for their tasks only when they are destroyed,
    // and those tasks may still use dcore.
    for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
      beans.registerDependentBean(BEAN, executor);
    }
  }

  /// Rejects Spring Boot 3 and earlier. Their dependency management selects Netty 4.1, with which a
  /// node fails to link.
  static void requireSupported(String bootVersion) {
    if (bootVersion.matches("[123]\\..*")) {
      throw new Misconfigured(
          "The dcore starter does not work with Spring Boot " + bootVersion,
          "use Spring Boot 4.0 or later");
    }
  }

  static final class IsClient implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Mode.of(context) == Mode.CLIENT;
    }
  }

  static final class IsMember implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Mode.of(context) == Mode.MEMBER;
    }
  }
}
