package dev.dcore.node.internal.coordination.applications;

import dev.dcore.node.Applications;
import dev.dcore.node.Node;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.coordination.configuration.ConfigurationFeature;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import dev.dcore.node.internal.members.MembersFeature;

/// The feature that runs users' applications on a node. It starts them once the node is up, and
/// stops them when the node shuts down. [ApplicationRuns] does the work.
public final class ApplicationsFeature implements Feature {
  private final ResourcesFeature resources;
  private final ApplicationRuns runs;
  private final Applications applications;

  /// Creates the feature without starting any application.
  ///
  /// @param node the node that the applications receive. It is still under construction
  public ApplicationsFeature(
      NodeContext context,
      MembersFeature members,
      ResourcesFeature resources,
      ConfigurationFeature configuration,
      Deployment deployment,
      Node node) {
    this.resources = resources;
    this.runs = new ApplicationRuns(context, resources, configuration, deployment, node);
    this.applications = new SupervisedApplications(context.scheduler(), runs, resources);
    members.reports().contribute(draft -> draft.applications(applications.list()));
  }

  public Applications applications() {
    return applications;
  }

  @Override
  public void start() {
    if (!runs.specs().isEmpty()) {
      runs.start();
    }
  }

  /// Stops the applications at shutdown, and waits until they have ended.
  ///
  /// Each shard of an application is a cluster resource, which keeps running until it is handed
  /// over to another member. The applications that it depends on keep running with it. The
  /// resources must therefore be handed over before the wait, or the wait would never end.
  @Override
  public void handOver() {
    runs.leave();
    resources.handOver();
    runs.awaitEnded();
  }
}
