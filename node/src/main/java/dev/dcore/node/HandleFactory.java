package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.platform.Platform;
import dev.dcore.node.applications.ApplicationRuns;
import dev.dcore.node.catalogue.ServiceRegistry;
import dev.dcore.node.configuration.ConfigurationSession;
import dev.dcore.node.context.Feature;
import dev.dcore.node.context.Handles;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.crdt.CrdtSession;
import dev.dcore.node.etcd.EtcdService;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.messaging.RequestPort;
import dev.dcore.node.queue.Queues;
import dev.dcore.node.resources.Ownership;
import dev.dcore.node.resources.ResourceCalls;
import dev.dcore.node.resources.ResourceHost;
import dev.dcore.node.resources.ResourcesApi.Target;
import dev.dcore.node.resources.ResourcesFeature;
import dev.dcore.node.security.Secured;
import dev.dcore.node.store.RenewedLeases;
import dev.dcore.node.store.Replica;
import dev.dcore.node.store.StorePort;
import dev.dcore.node.topics.Topics;
import java.util.List;

/// Calls the hidden constructors of this package. [Handles] loads it by name.
final class HandleFactory extends Handles {

  @Override
  public KeyValues keyValues(KvStore store, Scheduler scheduler) {
    return new KeyValues(store, null, scheduler);
  }

  @Override
  public TextKeyValues textKeyValues(KeyValues bytes, RenewedLeases leases, StorePort machines) {
    return new TextKeyValues(bytes, leases, machines);
  }

  @Override
  public Messages messages(MessageBus bus) {
    return new Messages(bus);
  }

  @Override
  public Group group(Replica replica) {
    return new Group(replica);
  }

  @Override
  public NodeStore nodeStore(NodeContext context, Group alone) {
    return new NodeStore(context, alone);
  }

  @Override
  public EtcdService etcd(Node node) {
    return EtcdService.of(node.features.store, node.cluster().label());
  }

  @Override
  public Platform platformOf(Node node) {
    return node.platform;
  }

  @Override
  public List<Feature> features(Node node) {
    return node.features.all();
  }

  @Override
  public Configuration configuration(ConfigurationSession session) {
    return new Configuration(session);
  }

  @Override
  public Catalogue catalogue(ServiceRegistry registry) {
    return new Catalogue(registry);
  }

  @Override
  public Resources resources(NodeContext context, ResourceHost host, ResourceCalls calls) {
    return new Resources(context, host, calls);
  }

  @Override
  public OwnedResource ownedResource(Ownership ownership) {
    return new OwnedResource(ownership);
  }

  @Override
  public ResourceRequest resourceRequest(String name, byte[] body, Payloads payloads) {
    return new ResourceRequest(name, body, payloads);
  }

  @Override
  public Applications applications(
      Scheduler scheduler, ApplicationRuns runs, ResourcesFeature resources) {
    return new Applications(scheduler, runs, resources);
  }

  @Override
  public <T> JobQueue<T> queue(Queues queues, String name, Class<T> type, Payloads payloads) {
    return new JobQueue<>(queues, name, type, payloads);
  }

  @Override
  public <T> KeptTopic<T> topic(Topics topics, String name, Class<T> type, Payloads payloads) {
    return new KeptTopic<>(topics, name, type, payloads);
  }

  @Override
  public Crdts crdts(CrdtSession session) {
    return new Crdts(session);
  }

  @Override
  public Requests requests(
      RequestPort<String> members, RequestPort<Target> resources, Payloads payloads) {
    return new Requests(members, resources, payloads);
  }

  @Override
  public ReplicatedMachine stateMachine(StorePort store, String name) {
    return new ReplicatedMachine(store, name);
  }

  @Override
  public Security security(Secured parts) {
    return new Security(parts);
  }
}
