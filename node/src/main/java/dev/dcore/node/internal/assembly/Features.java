package dev.dcore.node.internal.assembly;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.runtime.Faults;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.audit.AuditFeature;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.coordination.CoordinationFeature;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.coordination.applications.ApplicationsFeature;
import dev.dcore.node.internal.coordination.applications.Deployment;
import dev.dcore.node.internal.coordination.catalogue.CatalogueFeature;
import dev.dcore.node.internal.coordination.configuration.ConfigurationFeature;
import dev.dcore.node.internal.coordination.limiter.LimiterFeature;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import dev.dcore.node.internal.coordination.schedules.SchedulesFeature;
import dev.dcore.node.internal.crdt.CrdtFeature;
import dev.dcore.node.internal.diagnostics.DiagnosticsFeature;
import dev.dcore.node.internal.etcd.UpstreamReads;
import dev.dcore.node.internal.members.CommonOptions;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.node.internal.members.OptionComparison;
import dev.dcore.node.internal.members.StoppingMembers;
import dev.dcore.node.internal.members.aggregates.AggregatesFeature;
import dev.dcore.node.internal.messaging.MessagingFeature;
import dev.dcore.node.internal.messaging.queue.QueueFeature;
import dev.dcore.node.internal.messaging.topics.TopicsFeature;
import dev.dcore.node.internal.operations.chaos.ChaosFeature;
import dev.dcore.node.internal.operations.dashboard.DashboardFeature;
import dev.dcore.node.internal.operations.tracing.EntryTimes;
import dev.dcore.node.internal.operations.tracing.TracingFeature;
import dev.dcore.node.internal.remote.RemoteFeature;
import dev.dcore.node.internal.security.AuthorityDirectory;
import dev.dcore.node.internal.security.CredentialsSetup;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.LastBackup;
import dev.dcore.node.internal.store.StoreChoice;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.reconciliation.ReconciliationFeature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the features (subsystems) of one node, and forwards lifecycle calls to all of them. They
/// are created in dependency order, so each may use the node's context and any earlier feature.
/// They start in this order, and stop in reverse.
final class Features implements Feature {
  private final List<Feature> features = new ArrayList<>();

  final NodeContext context;
  final MessagingFeature messaging;
  final StoreFeature store;
  final MembersFeature members;
  final StoppingMembers stopping;
  final ChaosFeature chaos;
  final SecurityFeature security;
  final TracingFeature tracing;
  final QueueFeature queues;
  final TopicsFeature topics;
  final LimiterFeature limiters;
  final CrdtFeature crdts;
  final AggregatesFeature aggregates;
  final CoordinationFeature coordination;
  final ConfigurationFeature configuration;
  final CatalogueFeature catalogue;
  final ResourcesFeature resources;
  final ApplicationsFeature applications;

  /// Null until first use. Guarded by this.
  private @Nullable UpstreamReads upstreamReads;

  /// The objects that [MemberBuilder] creates before the features.
  ///
  /// @param messaging the messaging feature. It is created early because the event loop cannot
  ///   start without its services
  /// @param times the recorder of timings for Raft log entries. It is created early so that it
  ///   misses no trace event
  /// @param faults the injected faults, or null if fault injection is disabled
  record Setup(
      NodeContext context,
      NodeLoop.Options options,
      NodeLoop loop,
      MessagingFeature messaging,
      EntryTimes times,
      @Nullable Faults faults,
      @Nullable Coordinator<?> coordinator,
      StoreChoice choice,
      CommonOptions common,
      Deployment deployment,
      CredentialsSetup credentials) {}

  /// Creates all features.
  ///
  /// @param node the node, which is still under construction and must not be called yet. It is
  ///   passed to user-supplied coordinators and applications later
  Features(Setup setup, Node node) {
    context = setup.context;
    Messages messages = setup.messaging.messages();
    boolean hasCoordinator = setup.coordinator != null;
    store =
        add(
            new StoreFeature(
                context,
                messages,
                setup.options,
                setup.loop.state().name(),
                hasCoordinator,
                setup.choice));
    messaging = add(setup.messaging);
    members = add(new MembersFeature(context, store, messages, setup.options.metadata()));
    add(new OptionComparison(context, messages, setup.common));
    stopping = new StoppingMembers(context, store, messages);
    features.addFirst(stopping); // It stops last.
    chaos = add(new ChaosFeature(context, store, messages, setup.faults));
    add(new DiagnosticsFeature(context));
    add(store.keptAccess().using(messages));
    add(new LastBackup(context, store, messages));
    AuditLog audit = new AuditLog(context.dataDirectory(), context.scheduler());
    security =
        add(
            new SecurityFeature(
                context, store, setup.loop, setup.options, messages, setup.credentials, audit));
    tracing = add(new TracingFeature(context, store, messages, setup.times));
    add(new ReconciliationFeature(context, store, messages));
    queues = add(new QueueFeature(context, store, messaging.payloads(), members.reports()));
    add(new DashboardFeature(context, store, messages, members, queues));
    topics = add(new TopicsFeature(context, store, messaging.payloads(), members.reports()));
    limiters = add(new LimiterFeature(context, store));
    crdts = add(new CrdtFeature(context, messaging.payloads()));
    aggregates = add(new AggregatesFeature(context));
    coordination =
        add(
            new CoordinationFeature(
                context,
                store,
                setup.coordinator,
                coordinator -> coordinator.opening().open(node)));
    Sessions sessions = coordination.sessions();
    configuration = add(new ConfigurationFeature(sessions, context.scheduler(), store::gossips));
    context.onFailure(this::endWaits);
    catalogue = add(CatalogueFeature.ofMember(context, sessions, store::gossips));
    add(new SchedulesFeature(sessions, store, context.scheduler()));
    resources = add(new ResourcesFeature(context, store, messaging, members, sessions));
    applications =
        add(
            new ApplicationsFeature(
                context, members, resources, configuration, setup.deployment, node));
    add(new AuditFeature(context, messages, audit, auditSources(setup, store)));
    add(new RemoteFeature(context, store, audit));
    messages.onUnordered(UpstreamReads.NAME, (request, _) -> upstreamReads().serve(request));
  }

  private synchronized UpstreamReads upstreamReads() {
    if (upstreamReads == null) {
      upstreamReads = new UpstreamReads(store);
    }
    return upstreamReads;
  }

  private static AuditFeature.Sources auditSources(Setup setup, StoreFeature store) {
    AuthorityDirectory authority = setup.credentials.authority();
    return new AuditFeature.Sources(
        () -> store.group().isPresent() ? store.sharesMachines() : store.replica().isPresent(),
        setup.options.credentials(),
        authority == null ? null : authority.path());
  }

  /// Ends the waits for settings and locks. A failed node stays open until its program closes it,
  /// and the program may be in such a wait.
  private void endWaits(Throwable failure) {
    configuration.onNodeFailed(failure);
    coordination.halt();
  }

  private <F extends Feature> F add(F feature) {
    features.add(feature);
    return feature;
  }

  List<Feature> all() {
    return List.copyOf(features);
  }

  @Override
  public void start() throws NodeFailed, InterruptedException {
    for (Feature feature : features) {
      feature.start();
    }
  }

  @Override
  public void closing() {
    features.reversed().forEach(Feature::closing);
  }

  /// Returns whether any feature must wait for the calling thread before it can stop.
  @Override
  public boolean awaitsCaller() {
    return features.stream().anyMatch(Feature::awaitsCaller);
  }

  @Override
  public void handOver() {
    features.reversed().forEach(Feature::handOver);
  }

  @Override
  public void release(boolean workEnded) throws InterruptedException {
    for (Feature feature : features.reversed()) {
      feature.release(workEnded);
    }
  }

  @Override
  public void halt() {
    features.reversed().forEach(Feature::halt);
  }
}
