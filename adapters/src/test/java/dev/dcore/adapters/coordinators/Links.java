package dev.dcore.adapters.coordinators;

import dev.dcore.kernel.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Loopback proxies in front of the servers' ports, which let a test partition the network without
/// root. Data sent over a cut link arrives once the link heals, as with TCP on a real network.
///
/// A party is identified by a server's index or a client's name.
public final class Links implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String HOST = "127.0.0.1:";

  /// A server's real port and the port of its proxy.
  private record Front(int server, int port, int front) {}

  private final List<Front> fronts = new CopyOnWriteArrayList<>();
  private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
  private final Set<Socket> ofPrograms = ConcurrentHashMap.newKeySet();

  /// Guarded by this.
  private Set<Object> cut = Set.of();

  /// Opens the proxy port through which all other servers reach this one. The proxy identifies a
  /// caller by the listen address that it advertises in its requests.
  public int toServer(int server, int port) throws IOException {
    int front = listen(List.of(server), port);
    fronts.add(new Front(server, port, front));
    return front;
  }

  /// Opens a proxy port through which one server reaches another.
  public int between(int from, int to, int port) throws IOException {
    return listen(List.of(from, to), port);
  }

  /// Opens a proxy for one client and returns its endpoint.
  String ofProgram(String program, int port) throws IOException {
    return HOST + listen(List.of(program), port);
  }

  /// Partitions a server from the other servers, or a client from all servers. Clients can still
  /// reach a partitioned server.
  synchronized void cutOff(Object party) {
    cut = Set.of(party);
  }

  synchronized void heal() {
    cut = Set.of();
    notifyAll();
  }

  /// Closes all client connections, even with requests in flight.
  void drop() throws IOException {
    for (Socket each : ofPrograms) {
      each.close();
    }
  }

  private int listen(List<Object> parties, int target) throws IOException {
    ServerSocket listener = new ServerSocket(Ports.free(), 64, LOOPBACK);
    listeners.add(listener);
    Thread.startVirtualThread(
        () -> {
          try {
            while (true) {
              Socket caller = listener.accept();
              Thread.startVirtualThread(() -> connect(caller, parties, target));
            }
          } catch (IOException _) {
            // The listener was closed.
          }
        });
    return listener.getLocalPort();
  }

  private void connect(Socket caller, List<Object> known, int target) {
    List<Object> parties = new CopyOnWriteArrayList<>(known);
    try (caller;
        Socket server = new Socket(LOOPBACK, target)) {
      caller.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      if (known.getFirst() instanceof String) {
        ofPrograms.add(caller);
      }
      Thread.startVirtualThread(() -> carry(server, caller, parties, false));
      carry(caller, server, parties, known.getFirst() instanceof Integer);
    } catch (IOException _) {
      // The server is down.
    } finally {
      ofPrograms.remove(caller);
    }
  }

  /// @param ofServer whether the data comes from a server that opened the connection
  private void carry(Socket from, Socket to, List<Object> parties, boolean ofServer) {
    byte[] buffer = new byte[16 << 10];
    try (from;
        to) {
      while (true) {
        int length = from.getInputStream().read(buffer);
        byte[] part = Arrays.copyOf(buffer, Math.max(0, length));
        if (ofServer && parties.size() == 1) {
          part = recognize(part, parties);
        }
        awaitWhole(parties);
        if (length < 0) {
          return;
        }
        to.getOutputStream().write(part);
      }
    } catch (IOException _) {
      // One of the two ends closed the connection.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Adds the server whose address appears in the request to `parties`. ZooKeeper connects back to
  /// the advertised port, so this replaces it with the proxy's port, which has as many digits.
  private byte[] recognize(byte[] request, List<Object> parties) {
    String text = Connection.text(request);
    for (Front each : fronts) {
      text = text.replace(HOST + each.port, HOST + each.front);
      boolean other = parties.size() == 1 && !parties.contains(each.server);
      if (other && text.contains(HOST + each.front)) {
        parties.add(each.server);
      }
    }
    return Connection.bytes(text);
  }

  private synchronized void awaitWhole(List<Object> parties) throws InterruptedException {
    while (parties.stream().anyMatch(cut::contains)) {
      wait();
    }
  }

  @Override
  public void close() throws IOException {
    heal();
    drop();
    for (ServerSocket each : listeners) {
      each.close();
    }
  }
}
