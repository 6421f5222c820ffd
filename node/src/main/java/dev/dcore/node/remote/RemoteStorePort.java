package dev.dcore.node.remote;

import dev.dcore.io.coordinators.Holders;
import dev.dcore.kernel.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.remote.CallFrames.Call;
import dev.dcore.node.remote.CallFrames.Kind;
import dev.dcore.node.store.StorePort;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client's [StorePort], which reaches the store's state machines through any agent.
record RemoteStorePort(CallPipeline pipeline, Duration timeout, Holders holders, Fence fence)
    implements StorePort {
  @Override
  public <T extends @Nullable Object> CompletableFuture<T> write(
      Function<StorePort, CompletableFuture<T>> commands) {
    return holders.write(
        held ->
            commands.apply(
                held.isEmpty() ? this : new RemoteStorePort(pipeline, timeout, holders, held)),
        GroupFailed::new);
  }

  @Override
  public CompletableFuture<byte[]> passOn(CompletableFuture<byte[]> read) {
    return holders.passOn(read);
  }

  @Override
  public CompletableFuture<byte[]> submit(String machine, byte[] command) {
    return pipeline.send(new Call(Kind.SUBMIT, machine, command.clone()).under(fence), timeout);
  }

  @Override
  public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
    return pipeline.send(new Call(Kind.ASK, level, machine, query.clone()), timeout);
  }

  @Override
  public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
    return pipeline.send(new Call(Kind.ASK_LEADER, machine, question.clone()), timeout);
  }
}
