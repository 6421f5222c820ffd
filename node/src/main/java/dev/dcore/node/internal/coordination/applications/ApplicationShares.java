package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the shards of one application, which are called *shares*. Each share is a cluster resource,
/// so the cluster assigns it to one node, and calls this handler there to start and stop it. Any
/// node that has the application may create these resources.
public final class ApplicationShares implements ResourceHandler {
  /// The delay before creating shares. It lets nodes that start together all join first, so that
  /// the shares are spread evenly.
  private static final Duration CREATION_DELAY = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationShares.class);

  private final ResourcesFeature resources;
  private final String application;
  private final Map<String, Run> byName = new TreeMap<>();
  private final ApplicationRuns runs;
  private final CompletableFuture<Void> created = new CompletableFuture<>();
  private volatile @Nullable RuntimeException failure;

  ApplicationShares(ResourcesFeature resources, ApplicationSpec spec, ApplicationRuns runs) {
    this.resources = resources;
    this.application = spec.name();
    this.runs = runs;
    for (int share = 0; share < spec.shares(); share++) {
      byName.put(spec.resource(share), new Run(application, share));
    }
  }

  /// Registers this handler, so that shares can be assigned to this node.
  ///
  /// @return false if the registration failed; [#failure] has the reason
  boolean register() {
    try {
      resources.resources().type(application, this);
      return true;
    } catch (IllegalStateException | IllegalArgumentException e) {
      LOG.warn("this node does not run the application {}", application, e);
      failure = e;
      return false;
    }
  }

  /// Returns the exception with which the registration failed, or null if it has not failed.
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /// Creates the shares that do not exist yet.
  ///
  /// @param upNanos how long the node has been up
  /// @return false if the call must be retried
  boolean createMissing(long upNanos) {
    boolean allExist = true;
    for (String name : byName.keySet()) {
      try {
        if (resources.resources().find(name).isPresent()) {
          continue;
        }
        if (upNanos < CREATION_DELAY.toNanos()) {
          allExist = false;
        } else {
          var _ = resources.resources().create(name, ResourceSpec.of(application));
        }
      } catch (KvStoreFailed e) {
        LOG.debug("{} is not placed yet", name, e); // Another node may have created it first.
        allExist = false;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    if (allExist) {
      created.complete(null);
    }
    return allExist;
  }

  /// Returns a future that completes once all shares exist.
  public CompletableFuture<Void> whenCreated() {
    return created.copy();
  }

  /// Returns whether every share of this application has an owner.
  ///
  /// @param owned the names of all resources that have an owner
  boolean areOwned(Set<String> owned) {
    return owned.containsAll(byName.keySet());
  }

  private Run run(OwnedResource resource) {
    Run run = byName.get(resource.name());
    if (run == null) {
      throw new IllegalStateException(
          "this resource was created when the application had a different number of shares:"
              + " delete the resource");
    }
    return run;
  }

  @Override
  public void start(OwnedResource resource, byte[] state) {
    runs.assign(run(resource), new OwnedShare(resource, state));
  }

  @Override
  public byte @Nullable [] stop(OwnedResource resource) {
    runs.release(run(resource), resource);
    return null; // Keep the last saved state.
  }

  @Override
  public @Nullable Object handle(OwnedResource resource, ResourceRequest request) throws Exception {
    return runs.get(run(resource)).handle(request);
  }
}
