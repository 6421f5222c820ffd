package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.junit.DcoreCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@DcoreCluster(nodes = 1)
class EtcdMetricsTest {
  private final EtcdDoor server;
  private final GrpcClient client;

  EtcdMetricsTest(LocalCluster cluster) throws IOException {
    server =
        EtcdDoor.insecure(
            cluster.node(1), new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    client = new GrpcClient(server.endpoint());
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private String scrape() throws IOException {
    return PlainSocket.get(server.endpoint(), "/metrics").split("\r\n\r\n", 2)[1];
  }

  private static double sum(String page, String series, String... labels) {
    return Sample.parse(page).stream()
        .filter(
            each ->
                each.series().equals(series) && each.labels().values().containsAll(List.of(labels)))
        .mapToDouble(Sample::value)
        .sum();
  }

  @Test
  void callsAreCountedByMethodAndCodeAndNoClientChoosesALabel() throws Exception {
    String _ = scrape();
    client.put("k", utf8("v"));
    PlainSocket.ask(server.endpoint(), "POST /v3/kv/put", "", "{\"key\":\"aw==\"}");
    client.outcome("etcdserverpb.KV/Put", putOf("", utf8("v")));
    client.outcome("invented.Service/Method", Wire.Empty.newBuilder());

    String page = scrape();

    assertEquals(3, sum(page, "grpc_server_started_total", "unary", "etcdserverpb.KV", "Put"));
    assertEquals(2, sum(page, "grpc_server_handled_total", "Put", "OK"));
    assertEquals(1, sum(page, "grpc_server_handled_total", "Put", "InvalidArgument"));
    assertEquals(3, sum(page, "grpc_server_handling_seconds_bucket", "Put", "+Inf"));
    assertEquals(1, sum(page, "grpc_server_handled_total", "unknown", "Unimplemented"));
    assertFalse(page.contains("invented"), page);
  }

  @Test
  void gaugesFollowTheClientsAndTheStore() throws Exception {
    GrpcClient.Open<Wire.WatchResponse> stream =
        client
            .watch("a", false)
            .send(
                Wire.WatchRequest.newBuilder()
                    .setCreateRequest(Wire.WatchRequest.Create.newBuilder().setKey(utf8("b"))));
    assertTrue(stream.next().getCreated());
    client.grant();

    String page = scrape();

    assertEquals(1, sum(page, "etcd_debugging_mvcc_watch_stream_total"));
    assertEquals(2, sum(page, "dcore_etcd_watches"));
    assertEquals(2, sum(page, "etcd_debugging_mvcc_watcher_total"));
    assertEquals(1, sum(page, "dcore_etcd_leases"));
    assertEquals(2, sum(page, "dcore_etcd_connections"));
    assertEquals(1, sum(page, "etcd_server_has_leader"));
    assertEquals(1, sum(page, "etcd_server_is_leader"));
    assertEquals(1, sum(page, "etcd_server_leader_changes_seen_total"));

    stream.cancel();
    GrpcClient.await(
        "the watches are gone", () -> sum(scrape(), "etcd_debugging_mvcc_watcher_total") == 0);
    assertEquals(1, sum(scrape(), "grpc_server_handled_total", "bidi_stream", "Watch", "Canceled"));
  }

  @Test
  void theManualNamesEverySeries() throws Exception {
    client.put("k", utf8("v"));
    String manual = Files.readString(Path.of("../docs/reference/etcd-port.md"));

    List<String> missing =
        Sample.parse(scrape()).stream()
            .map(each -> each.series().replaceFirst("_(bucket|count|sum|max)$", ""))
            .filter(series -> !manual.contains("`" + series + "`"))
            .toList();

    assertEquals(List.of(), missing);
  }

  @Test
  void anotherRegistryHasTheEarlierCallsAndLosesItsMetersWithTheServer() throws Exception {
    client.put("k", utf8("v"));
    MeterRegistry registry = new SimpleMeterRegistry();

    server.bindTo(registry);

    assertEquals(1, registry.get("grpc.server.started").functionCounter().count());
    server.close();
    assertEquals(List.of(), registry.getMeters());
  }
}
