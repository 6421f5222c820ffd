package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.node.context.Handles;
import dev.dcore.node.messaging.MessageBus;
import java.util.Set;

/// Calls the hidden constructors of this package. [Handles] loads it by name.
final class HandleFactory extends Handles {
  @Override
  public GroupFailed groupFailed(String sentence, boolean indeterminate) {
    return new GroupFailed(sentence, indeterminate);
  }

  @Override
  public KeyValues keyValues(KvStore store) {
    return new KeyValues(store, null);
  }

  @Override
  public TextKeyValues textKeyValues(KeyValues bytes, Set<KeptLease> leases) {
    return new TextKeyValues(bytes, leases);
  }

  @Override
  public Messages messages(MessageBus bus) {
    return new Messages(bus);
  }
}
