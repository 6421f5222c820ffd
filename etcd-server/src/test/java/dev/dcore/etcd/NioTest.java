package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.node.LocalCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a cluster and its etcd ports on the JDK's NIO sockets, as on macOS and Windows.
@Tag("real-time")
class NioTest {
  @Test
  void aWriteAtOneNodeReachesAWatcherAtAnother() throws Exception {
    try (LocalCluster cluster = LoopThread.onNio(() -> LocalCluster.start(3));
        EtcdDoor first = open(cluster, 1);
        EtcdDoor second = open(cluster, 2);
        GrpcClient writer = new GrpcClient(first.endpoint());
        GrpcClient watcher = new GrpcClient(second.endpoint())) {
      int _ = cluster.leader();
      Open<Wire.WatchResponse> watch = watcher.watch("k", false);
      Wire.PutRequest.Builder large = putOf("k", utf8("x".repeat(400 << 10)));

      assertEquals("OK ", writer.outcome("etcdserverpb.KV/Put", large));

      assertEquals(large.getValue(), watch.next().getEvents(0).getKv().getValue());
    }
  }

  private static EtcdDoor open(LocalCluster cluster, int node) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    Port.Limits limits = new Port.Limits(16 << 20, 10, 10, Duration.ofDays(1));
    EtcdDoor server = LoopThread.onNio(() -> new EtcdDoor(any, limits));
    server.serveInsecure(cluster.node(node));
    return server;
  }
}
