package dev.dcore.bench.kv;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/// A client of [JraftServer]. It uses SOFAJRaft's RPC to call the leader in its routing table.
final class JraftClient implements KvClient {
  private static final int RPC_TIMEOUT_MILLIS = 5_000;
  private static final int LEADER_LOOKUP_TIMEOUT_MILLIS = 1_000;

  private final CliClientServiceImpl service = new CliClientServiceImpl();
  private final RouteTable routes = RouteTable.getInstance();

  JraftClient(List<String> servers) throws InterruptedException, TimeoutException {
    service.init(new CliOptions());
    routes.updateConfiguration(JraftServer.GROUP, JraftServer.configuration(servers));
    routes.refreshLeader(service, JraftServer.GROUP, LEADER_LOOKUP_TIMEOUT_MILLIS);
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return sendToLeader(new JraftServer.Packet(JraftServer.PUT, KvBytes.put(key, value)));
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return sendToLeader(new JraftServer.Packet(JraftServer.GET, KvBytes.get(key)));
  }

  @Override
  public void close() {
    service.shutdown();
  }

  /// Sends a request to the leader. The response's header is an error message, or empty on success.
  private CompletableFuture<byte[]> sendToLeader(JraftServer.Packet request) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    PeerId leader = routes.selectLeader(JraftServer.GROUP);
    try {
      service
          .getRpcClient()
          .invokeAsync(
              leader.getEndpoint(),
              request,
              (result, failure) -> {
                if (failure != null) {
                  answer.completeExceptionally(failure);
                } else if (result instanceof JraftServer.Packet response
                    && response.header().isEmpty()) {
                  answer.complete(response.bytes());
                } else {
                  answer.completeExceptionally(
                      new IOException(
                          result instanceof JraftServer.Packet response
                              ? response.header()
                              : String.valueOf(result)));
                }
              },
              RPC_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer.completeExceptionally(e);
    } catch (RemotingException e) {
      answer.completeExceptionally(e);
    }
    return answer;
  }
}
