package dev.dcore.etcd.junit;

import dev.dcore.etcd.LocalEtcd;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.NodeFailed;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The JUnit extension behind [EtcdCluster]. It starts the cluster when a test first needs it.
/// JUnit closes the cluster when the annotated class or method finishes.
// Suppress the warning that this class exposes JUnit types although JUnit is not a transitive
// dependency. Any module that uses this class already requires JUnit.
@Internal
@SuppressWarnings("exports")
public final class EtcdClusterExtension implements ParameterResolver, BeforeEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(EtcdClusterExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalEtcd.class;
  }

  @Override
  public LocalEtcd resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ExtensionContext owner = owner(context);
    return owner
        .getStore(NAMESPACE)
        .computeIfAbsent(owner.getUniqueId(), _ -> start(owner), LocalEtcd.class);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws NodeFailed, InterruptedException {
    ExtensionContext owner = owner(context);
    LocalEtcd cluster = owner.getStore(NAMESPACE).get(owner.getUniqueId(), LocalEtcd.class);
    if (cluster != null) {
      cluster.recover();
    }
  }

  private static LocalEtcd start(ExtensionContext owner) {
    try {
      return LocalEtcd.start(
          owner.getElement().map(e -> e.getAnnotation(EtcdCluster.class)).orElseThrow().members());
    } catch (NodeFailed e) {
      throw new ParameterResolutionException("the cluster failed to start: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ParameterResolutionException("interrupted while starting the cluster", e);
    }
  }

  /// Returns the context of the nearest method or class that is annotated with [EtcdCluster].
  private static ExtensionContext owner(ExtensionContext context) {
    boolean annotated =
        context.getElement().filter(e -> e.isAnnotationPresent(EtcdCluster.class)).isPresent();
    return annotated ? context : owner(context.getParent().orElseThrow());
  }
}
