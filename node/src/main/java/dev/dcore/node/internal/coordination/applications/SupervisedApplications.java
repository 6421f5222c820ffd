package dev.dcore.node.internal.coordination.applications;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.Supervisor;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import dev.dcore.kernel.internal.recipes.Supervisor.State;
import dev.dcore.node.ApplicationReport;
import dev.dcore.node.Applications;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Lists the applications that this node's supervisor runs, and routes requests to them.
///
/// An application either runs on every node, or is *placed*: it is split into partitions called
/// *shares*, and each share runs on one node. In a report, share -1 means that the application runs
/// on every node.
public final class SupervisedApplications extends Applications {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final Scheduler scheduler;
  private final ApplicationRuns runs;
  private final ResourcesFeature resources;

  SupervisedApplications(Scheduler scheduler, ApplicationRuns runs, ResourcesFeature resources) {
    this.scheduler = scheduler;
    this.runs = runs;
    this.resources = resources;
  }

  @Override
  public List<ApplicationReport> list() {
    long now = scheduler.nanoTime();
    Map<Run, Supervisor.Status> statuses = runs.status();
    List<ApplicationReport> reports = new ArrayList<>();
    statuses.forEach((run, status) -> reports.add(report(run, status, now)));
    for (ApplicationSpec spec : runs.specs().values()) {
      RuntimeException failure = spec.isPlaced() ? runs.shares(spec.name()).failure() : null;
      boolean missing = !spec.isPlaced() && !statuses.containsKey(new Run(spec.name(), 0));
      if (missing || failure != null) {
        String errorMessage = failure == null ? "" : String.valueOf(failure.getMessage());
        int share = spec.isPlaced() ? 0 : -1;
        reports.add(
            new ApplicationReport(
                spec.name(), spec.version(), share, "waiting", 0, "", 0, errorMessage));
      }
    }
    return reports;
  }

  private ApplicationReport report(Run run, Supervisor.Status status, long nowNanos) {
    ApplicationSpec spec = spec(run.application());
    boolean awaitsDependency = status.state() == State.WAITING && !status.awaited().isEmpty();
    return new ApplicationReport(
        spec.name(),
        spec.version(),
        spec.isPlaced() ? run.share() : -1,
        status.state().name().toLowerCase(Locale.ROOT),
        (nowNanos - status.sinceNanos()) / NANOS_PER_SECOND,
        Objects.requireNonNullElse(runs.address(run), ""),
        status.failures(),
        awaitsDependency ? "needs " + status.awaited() : status.failure());
  }

  private ApplicationSpec spec(String application) {
    ApplicationSpec spec = runs.specs().get(application);
    if (spec == null) {
      throw new NoSuchElementException("this node has no application \"" + application + "\"");
    }
    return spec;
  }

  @Override
  public <A> CompletableFuture<A> request(
      String application, String key, Object message, Class<A> responseType, Duration timeout) {
    ApplicationSpec spec = spec(application);
    if (!spec.isPlaced()) {
      throw new IllegalArgumentException(application + " runs on each node: use Messages.request");
    }
    RuntimeException placementFailure = runs.shares(application).failure();
    if (placementFailure != null) {
      return CompletableFuture.failedFuture(
          new MessageFailed(
              ErrorCode.FAILED_PRECONDITION, String.valueOf(placementFailure.getMessage())));
    }
    String share = spec.resource(spec.shareOf(key));
    long deadlineNanos = scheduler.nanoTime() + timeout.toNanos();
    // Wait until the shares have been created, and then send the request to the share for this key.
    return scheduler
        .timeout(runs.shares(application).whenCreated(), timeout)
        .exceptionally(
            _ -> {
              throw new CompletionException(
                  new MessageFailed(
                      ErrorCode.TIMEOUT, "the shares of " + application + " do not exist yet"));
            })
        .thenCompose(_ -> request(share, message, responseType, deadlineNanos));
  }

  private <A> CompletableFuture<A> request(
      String share, Object message, Class<A> responseType, long deadlineNanos) {
    Duration remaining = Duration.ofNanos(Math.max(1, deadlineNanos - scheduler.nanoTime()));
    return resources.resources().request(share, message, responseType, remaining);
  }
}
