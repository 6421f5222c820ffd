package dev.dcore.node;

import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.ReadLevel;
import java.util.concurrent.CompletableFuture;

/// A state machine that a [Group] replicates beside its keys and values. Thread-safe; futures fail
/// as those of the group.
///
/// @param name given to [NodeBuilder#stateMachine]
public record NamedMachine(Group group, String name) {
  public NamedMachine {
    name = MemberName.require("the name of a state machine", name);
  }

  /// As [Group#submit(byte[])], for this state machine.
  public CompletableFuture<byte[]> submit(byte[] command) {
    return group.submit(NamedMachines.request(name, command));
  }

  /// As [Group#query(byte[], ReadLevel)], for this state machine.
  public CompletableFuture<byte[]> ask(byte[] query, ReadLevel level) {
    return group.query(NamedMachines.request(name, query), level);
  }

  /// As [Group#askLeader], for the companion of this state machine.
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return group.askLeader(NamedMachines.request(name, question));
  }
}
