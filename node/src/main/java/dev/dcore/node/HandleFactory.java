package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.node.context.Feature;
import dev.dcore.node.context.Handles;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.store.RenewedLeases;
import dev.dcore.node.store.Replica;
import java.util.List;

/// Calls the hidden constructors of this package. [Handles] loads it by name.
final class HandleFactory extends Handles {
  @Override
  public GroupFailed groupFailed(String sentence, boolean indeterminate) {
    return new GroupFailed(sentence, indeterminate);
  }

  @Override
  public KeyValues keyValues(KvStore store, Scheduler scheduler) {
    return new KeyValues(store, null, scheduler);
  }

  @Override
  public TextKeyValues textKeyValues(KeyValues bytes, RenewedLeases leases) {
    return new TextKeyValues(bytes, leases);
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
  public List<Feature> features(Node node) {
    return node.features.all();
  }
}
