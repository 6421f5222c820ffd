package dev.dcore.bench.crdt;

import dev.dcore.io.internal.loop.Traffic;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// Our [Replica]: an embedded node with default settings, used through the public API.
final class DcoreReplica implements Replica {
  /// A member's traffic since its process started.
  ///
  /// @param messages the number of messages sent and received on stream connections. The failure
  ///   detector's probes are not included
  /// @param bytes the total size of those messages
  /// @param repairedRows the number of rows received through anti-entropy repair
  record TrafficCounts(long messages, long bytes, long repairedRows) {
    String line() {
      return messages + " " + bytes + " " + repairedRows;
    }

    static TrafficCounts parse(String line) {
      String[] words = line.split(" ", -1);
      return new TrafficCounts(
          Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
  }

  private final int port;
  private final Node node;
  private final CrdtMap<byte[]> map;
  private final CrdtCounter counter;

  DcoreReplica(String name, Path data, int port) throws NodeFailed, InterruptedException {
    this.port = port;
    this.node =
        Node.builder()
            .name(name)
            .insecure(true)
            .bind(ReplicaProcess.HOST + ":" + port)
            .dataDirectory(data)
            .crdtReplicas(Members.INITIAL_SIZE)
            .start();
    this.map = node.crdts().map("map", byte[].class);
    this.counter = node.crdts().counter("counter");
  }

  @Override
  public void join(int seedPort) throws IOException {
    if (seedPort != port) {
      var _ = node.join(ReplicaProcess.HOST + ":" + seedPort);
    }
  }

  @Override
  public int members() {
    return (int) node.members().stream().filter(Member::alive).count();
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value, boolean majority) {
    return map.putAsync(key, value, majority ? Consistency.MAJORITY : Consistency.ONE);
  }

  @Override
  public void forEach(BiConsumer<String, byte[]> visitor) throws IOException, InterruptedException {
    try {
      map.forEach(visitor);
    } catch (DcoreException e) {
      throw new IOException(e);
    }
  }

  @Override
  public long size() throws IOException, InterruptedException {
    try {
      return map.size();
    } catch (DcoreException e) {
      throw new IOException(e);
    }
  }

  @Override
  public CompletableFuture<?> increment() {
    return counter.addAsync(1, Consistency.ONE);
  }

  @Override
  public long counter() throws IOException, InterruptedException {
    try {
      return counter.get();
    } catch (DcoreException e) {
      throw new IOException(e);
    }
  }

  TrafficCounts trafficCounts() {
    Traffic traffic = node.traffic();
    Status status = Objects.requireNonNull(node.ask(new Questions.AskStatus()).join().value());
    return new TrafficCounts(
        traffic.framesSent().messages() + traffic.framesReceived().messages(),
        traffic.framesSent().bytes() + traffic.framesReceived().bytes(),
        status.counts().repairedRows());
  }
}
