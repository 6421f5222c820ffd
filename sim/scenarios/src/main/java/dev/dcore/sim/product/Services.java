package dev.dcore.sim.product;

import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Catalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks service discovery. Nodes register service instances, make their health checks fail, and
/// remove them. Eventually every node must list exactly the registered instances. An instance must
/// be healthy if and only if its health check passes and the process that registered it is still
/// running.
final class Services implements FeatureWorkload {
  private static final String SERVICE = "web";
  private static final int FIRST_PORT = 8_000;

  /// One service instance. Each has a unique port, so that a delayed write cannot affect a later
  /// instance.
  private static final class Entry {
    final Incarnation owner;
    final int port;
    final Write registration;
    @Nullable Write removal;
    boolean healthCheckPasses = true;

    Entry(Incarnation owner, int port) {
      this.owner = owner;
      this.port = port;
      this.registration = new Write("the instance at port " + port + " of " + owner);
    }
  }

  private final RunState runState;
  private final List<Entry> entries = new ArrayList<>();

  Services(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat("change the catalogue", 6_000, () -> change(load));
    return () -> {};
  }

  private boolean change(Load load) throws DcoreException, InterruptedException {
    Catalogue catalogue = load.node().services();
    List<Entry> localEntries =
        entries.stream()
            .filter(each -> each.owner == load.incarnation && each.removal == null)
            .filter(each -> each.registration.isAcknowledged())
            .toList();
    if (localEntries.isEmpty() || !load.sometimes(0.6)) {
      Entry entry = new Entry(load.incarnation, FIRST_PORT + entries.size());
      entries.add(entry);
      var _ =
          entry.registration.perform(
              () -> catalogue.register(SERVICE, entry.port, () -> entry.healthCheckPasses));
      return true;
    }
    Entry entry = load.oneOf(localEntries);
    if (load.random.chance(0.5)) {
      entry.healthCheckPasses = !entry.healthCheckPasses;
    } else {
      entry.removal = new Write("the removal of " + entry.registration);
      var _ = entry.removal.perform(() -> catalogue.remove(SERVICE, catalogue.at(entry.port)));
    }
    return true;
  }

  /// Describes the first difference between a running node's listing and the expected state, or
  /// returns empty if there is none.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    for (Incarnation incarnation : incarnations) {
      Map<Integer, Instance> listed = new TreeMap<>();
      for (Instance instance : incarnation.node().services().instances(SERVICE)) {
        listed.put(instance.address().port(), instance);
      }
      for (Entry entry : entries) {
        Optional<String> mismatch = compare(entry, listed.get(entry.port), incarnations);
        if (mismatch.isPresent()) {
          return Optional.of(incarnation + " sees " + entry.registration + " as " + mismatch.get());
        }
      }
    }
    return Optional.empty();
  }

  /// Compares a node's listing of an instance with the expected state, and describes any mismatch.
  private Optional<String> compare(
      Entry entry, @Nullable Instance listed, List<Incarnation> incarnations) {
    Write removal = entry.removal;
    boolean mustBeListed =
        entry.registration.isDurable(runState)
            && (entry.owner.isRunning() || !entry.owner.temporary)
            && (removal == null || removal.hasDefinitelyFailed());
    if (listed == null) {
      return mustBeListed ? Optional.of("missing") : Optional.empty();
    }
    entry.registration.markObserved();
    if (removal != null && removal.isDurable(runState)) {
      return Optional.of("registered, though it was removed");
    }
    boolean shouldBeHealthy = entry.healthCheckPasses && incarnations.contains(entry.owner);
    if (listed.healthy()) {
      return shouldBeHealthy ? Optional.empty() : Optional.of("healthy");
    }
    // Expect the instance to be healthy only if its registration was acknowledged, because a node
    // does not run the health check until then.
    boolean healthCheckRuns = mustBeListed && entry.registration.isAcknowledged();
    return shouldBeHealthy && healthCheckRuns
        ? Optional.of("not healthy: " + listed.health().detail())
        : Optional.empty();
  }
}
