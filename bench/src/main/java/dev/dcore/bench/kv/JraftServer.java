package dev.dcore.bench.kv;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// The main class of a SOFAJRaft node with default settings. The node syncs its RocksDB log before
/// it acknowledges an entry, and serves clients over SOFAJRaft's RPC. It answers each line of input
/// with whether it is the leader.
public final class JraftServer {
  static final String GROUP = "kv";
  static final String PUT = "put";
  static final String GET = "get";

  private JraftServer() {}

  /// A request or response. It is a class, because this RPC cannot serialize records.
  ///
  /// @see KvBytes
  public static final class Packet implements Serializable {
    private static final long serialVersionUID = 1;
    private final String header;
    private final byte[] bytes;

    /// @param header in a request, the operation: [#PUT] or [#GET]. In a response, the error
    ///   message, or an empty string on success.
    Packet(String header, byte[] bytes) {
      this.header = header;
      this.bytes = bytes;
    }

    String header() {
      return header;
    }

    byte[] bytes() {
      return bytes;
    }
  }

  /// @param servers the address of each server, as `host:port`
  static Configuration configuration(List<String> servers) {
    return new Configuration(servers.stream().map(PeerId::parsePeer).toList());
  }

  /// @param arguments the data directory, this server's index, and the addresses of all servers
  public static void main(String[] arguments) throws IOException {
    // The default request queue is too short for a thousand requests in flight.
    System.setProperty("bolt.tp.queue", "10000");
    Path data = Path.of(arguments[0]);
    Files.createDirectories(data);
    List<String> servers = List.of(Arrays.copyOfRange(arguments, 2, arguments.length));
    PeerId self = PeerId.parsePeer(servers.get(Integer.parseInt(arguments[1])));
    Machine machine = new Machine();
    NodeOptions options = new NodeOptions();
    options.setInitialConf(configuration(servers));
    options.setFsm(machine);
    options.setLogUri(data.resolve("log").toString());
    options.setRaftMetaUri(data.resolve("meta").toString());
    RpcServer rpc = RaftRpcServerFactory.createRaftRpcServer(self.getEndpoint());
    RaftGroupService service = new RaftGroupService(GROUP, self, options, rpc);
    rpc.registerProcessor(new Requests(machine, service));
    Node node = service.start();
    Child.serve(_ -> String.valueOf(node.isLeader()));
  }

  private static final class Machine extends StateMachineAdapter {
    private final KvBytes values = new KvBytes();

    @Override
    public void onApply(Iterator entries) {
      while (entries.hasNext()) {
        ByteBuffer data = entries.getData();
        byte[] bytes = new byte[data.remaining()];
        data.duplicate().get(bytes);
        values.apply(bytes);
        Closure done = entries.done();
        if (done != null) {
          done.run(Status.OK());
        }
        entries.next();
      }
    }
  }

  private static final class Requests implements RpcProcessor<Packet> {
    private static final byte[] NOTHING = {};

    private final Machine machine;
    private final RaftGroupService service;

    Requests(Machine machine, RaftGroupService service) {
      this.machine = machine;
      this.service = service;
    }

    @Override
    public void handleRequest(RpcContext context, Packet request) {
      Node node = service.getRaftNode();
      if (request.header.equals(PUT)) {
        Closure done = status -> context.sendResponse(response(status, NOTHING));
        node.apply(new Task(ByteBuffer.wrap(request.bytes), done));
      } else {
        node.readIndex(
            NOTHING,
            new ReadIndexClosure() {
              @Override
              public void run(Status status, long index, byte[] requestContext) {
                context.sendResponse(
                    response(status, status.isOk() ? machine.values.read(request.bytes) : NOTHING));
              }
            });
      }
    }

    @Override
    public String interest() {
      return Packet.class.getName();
    }

    private static Packet response(Status status, byte[] bytes) {
      return new Packet(status.isOk() ? "" : status.toString(), bytes);
    }
  }
}
