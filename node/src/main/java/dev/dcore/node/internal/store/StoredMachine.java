package dev.dcore.node.internal.store;

import static dev.dcore.node.internal.base.CallFuture.handedOut;

import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.ReplicatedMachine;
import java.util.concurrent.CompletableFuture;

/// The API's handle on one named state machine. It copies each request and sends it through a
/// [StorePort].
public final class StoredMachine extends ReplicatedMachine {
  private final StorePort store;
  private final String name;

  public StoredMachine(StorePort store, String name) {
    this.store = store;
    this.name = MemberName.require("the name of a state machine", name);
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    return handedOut(store.write(port -> port.submit(name, command.clone())));
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level) {
    return handedOut(store.passOn(store.ask(name, query.clone(), level)));
  }

  @Override
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return handedOut(store.passOn(store.askLeader(name, question.clone())));
  }

  @Override
  public String toString() {
    return name;
  }
}
