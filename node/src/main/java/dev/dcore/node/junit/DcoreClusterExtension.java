package dev.dcore.node.junit;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.ReflectionSupport;

/// The JUnit extension behind [DcoreCluster]. It starts the cluster when a test first needs it.
/// JUnit closes the cluster when the annotated class or method finishes.
// The warning about exports is suppressed: this module does not re-export JUnit, because only test
// modules use this type, and they require JUnit themselves.
@Internal
@SuppressWarnings("exports")
public final class DcoreClusterExtension
    implements ParameterResolver, BeforeEachCallback, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(DcoreClusterExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public LocalCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ExtensionContext owner = owner(context);
    return store(owner).computeIfAbsent(owner.getUniqueId(), _ -> start(owner), LocalCluster.class);
  }

  /// Restores the cluster to health before each test, whatever the previous test did to it.
  @Override
  public void beforeEach(ExtensionContext context) throws NodeFailed, InterruptedException {
    LocalCluster cluster = clusterIfStarted(context);
    if (cluster == null) {
      return;
    }
    cluster.heal();
    for (int i = 1; i <= cluster.nodes().size(); i++) {
      if (!cluster.works(i)) {
        Node _ = cluster.restart(i);
      }
    }
    cluster.awaitHealthy();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    LocalCluster cluster = clusterIfStarted(context);
    if (cluster != null && context.getExecutionException().isPresent()) {
      System.err.println("Recent node events before " + context.getDisplayName() + " failed:");
      cluster.recentEvents().forEach(event -> System.err.println("  " + event));
    }
  }

  private static @Nullable LocalCluster clusterIfStarted(ExtensionContext context) {
    ExtensionContext owner = owner(context);
    return store(owner).get(owner.getUniqueId(), LocalCluster.class);
  }

  private static Store store(ExtensionContext owner) {
    return owner.getStore(NAMESPACE);
  }

  private static LocalCluster start(ExtensionContext owner) {
    DcoreCluster settings =
        Objects.requireNonNull(owner.getElement().orElseThrow().getAnnotation(DcoreCluster.class));
    Consumer<NodeBuilder> configurer = ReflectionSupport.newInstance(settings.settings());
    try {
      LocalCluster cluster = LocalCluster.start(settings.nodes(), configurer);
      try {
        return cluster.awaitHealthy();
      } catch (NodeFailed | InterruptedException | RuntimeException e) {
        cluster.close();
        throw e;
      }
    } catch (NodeFailed e) {
      throw new ParameterResolutionException("the cluster failed to start: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ParameterResolutionException("interrupted while starting the cluster", e);
    }
  }

  /// Returns the context of the annotated method, or else of the innermost annotated class.
  private static ExtensionContext owner(ExtensionContext context) {
    boolean annotated =
        context
            .getElement()
            .filter(each -> each.isAnnotationPresent(DcoreCluster.class))
            .isPresent();
    return annotated ? context : owner(context.getParent().orElseThrow());
  }
}
