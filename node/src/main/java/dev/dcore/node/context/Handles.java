package dev.dcore.node.context;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.platform.Platform;
import dev.dcore.node.Applications;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Configuration;
import dev.dcore.node.Crdts;
import dev.dcore.node.Group;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.NodeStore;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ReplicatedMachine;
import dev.dcore.node.Requests;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.Resources;
import dev.dcore.node.Security;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.applications.ApplicationRuns;
import dev.dcore.node.catalogue.ServiceRegistry;
import dev.dcore.node.configuration.ConfigurationSession;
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

/// The constructors of the public handles and exceptions. These types are in the exported root
/// package and hide their constructors from users, so features and the client make them here.
public abstract class Handles {
  /// A class of its own, so that the factory is loaded after its superclass.
  private static final class Root {
    static final Handles FACTORY = load();

    private static Handles load() {
      try {
        var constructor = Class.forName("dev.dcore.node.HandleFactory").getDeclaredConstructor();
        constructor.setAccessible(true);
        return (Handles) constructor.newInstance();
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("the root package has no factory of handles", e);
      }
    }
  }

  protected Handles() {}

  public static Handles make() {
    return Root.FACTORY;
  }

  public abstract KeyValues keyValues(KvStore store, Scheduler scheduler);

  /// @param leases collects the leases that are kept alive, for the owner to revoke when it closes
  public abstract TextKeyValues textKeyValues(
      KeyValues bytes, RenewedLeases leases, StorePort machines);

  public abstract Messages messages(MessageBus bus);

  public abstract Group group(Replica replica);

  public abstract NodeStore nodeStore(NodeContext context, Group alone);

  /// The features of a node, in the order in which they start.
  public abstract List<Feature> features(Node node);

  public abstract Platform platformOf(Node node);

  /// As [EtcdService#of], on the store of this node.
  public abstract EtcdService etcd(Node node);

  public abstract Configuration configuration(ConfigurationSession session);

  public abstract Catalogue catalogue(ServiceRegistry registry);

  public abstract Resources resources(NodeContext context, ResourceHost host, ResourceCalls calls);

  public abstract OwnedResource ownedResource(Ownership ownership);

  public abstract ResourceRequest resourceRequest(String name, byte[] body, Payloads payloads);

  public abstract Applications applications(
      Scheduler scheduler, ApplicationRuns runs, ResourcesFeature resources);

  public abstract <T> JobQueue<T> queue(
      Queues queues, String name, Class<T> type, Payloads payloads);

  public abstract <T> KeptTopic<T> topic(
      Topics topics, String name, Class<T> type, Payloads payloads);

  public abstract Crdts crdts(CrdtSession session);

  public abstract Requests requests(
      RequestPort<String> members, RequestPort<Target> resources, Payloads payloads);

  public abstract ReplicatedMachine stateMachine(StorePort store, String name);

  public abstract Security security(Secured parts);
}
