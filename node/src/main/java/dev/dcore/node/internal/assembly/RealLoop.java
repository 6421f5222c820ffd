package dev.dcore.node.internal.assembly;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.loop.StartFailed;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.context.NodeContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives a node's features access to its event loop, the [NodeLoop]. It breaks a dependency cycle:
/// the features need the loop, but the loop cannot start without their services. This adapter is
/// therefore created first, and rejects all input until [#start] is called.
final class RealLoop implements NodeContext.Loop {
  private volatile @Nullable NodeLoop loop;

  NodeLoop start(NodeLoop.Options options, @Nullable Faults faults) throws NodeFailed {
    try {
      NodeLoop startedLoop = NodeLoop.start(options, faults);
      loop = startedLoop;
      return startedLoop;
    } catch (StartFailed e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public Address address() {
    return startedLoop().address();
  }

  @Override
  public long nowNanos() {
    return startedLoop().nowNanos();
  }

  @Override
  public boolean submit(Command command) {
    return loop != null && startedLoop().submit(command);
  }

  /// Queues a request for a service. Returns false if the loop is not running or its queue is full.
  @Override
  public boolean consult(RuntimeInput.Consulted question) {
    return loop != null && startedLoop().consult(question);
  }

  @Override
  public boolean isStopped() {
    return loop != null && startedLoop().isStopped();
  }

  @Override
  public void close() {
    startedLoop().close();
  }

  private NodeLoop startedLoop() {
    return Objects.requireNonNull(loop, "the node has not started");
  }
}
