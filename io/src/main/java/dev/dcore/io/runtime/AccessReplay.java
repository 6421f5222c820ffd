package dev.dcore.io.runtime;

import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.List;

/// A state machine that replays only the access-control commands of a log. A restore uses it to
/// recover the users and roles of the etcd API from a stopped node's files ([ClosedReplica]). It
/// skips all other commands, because application-defined state machines are not available during a
/// restore.
final class AccessReplay implements StateMachine {
  private final StateMachine builtInMachine = GroupConfig.of(List.of()).machine();

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    boolean isAccessCommand =
        NamedMachines.addressee(command).getKey().equals(NamedMachines.ACCESS);
    return isAccessCommand ? builtInMachine.apply(command, state) : new byte[0];
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    return builtInMachine.query(query, state);
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return "an offline copy of a replica does not accept commands";
  }

  @Override
  public int version() {
    return builtInMachine.version();
  }
}
