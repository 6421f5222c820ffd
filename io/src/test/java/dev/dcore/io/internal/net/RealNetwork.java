package dev.dcore.io.internal.net;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.io.RealTime;
import dev.dcore.io.RealWorld;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.TestAuthority;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.contracts.TransportEndpoint;
import dev.dcore.kernel.contracts.TransportHarness;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.kernel.transport.Address;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A transport harness on loopback, with an event loop for each endpoint.
public final class RealNetwork extends RealWorld implements TransportHarness {
  private static final Encryption ENCRYPTION =
      encryption(new TestAuthority().credentials("endpoint"), Secrets.NONE);

  private final NodeTransport.Binder binder;
  private final List<LoopThread> threads = new ArrayList<>();
  private final Queue<String> refusals = new ConcurrentLinkedQueue<>();

  public RealNetwork(NodeTransport.Binder binder) {
    this.binder = binder;
  }

  /// Returns a network whose endpoints encrypt their streams, all with the same certificate.
  static RealNetwork encrypted(NodeTransport.Binder binder) {
    return new RealNetwork(
        (thread, where) -> {
          NodeTransport transport = binder.bind(thread, where);
          transport.protect(ENCRYPTION);
          return transport;
        });
  }

  static Encryption encryption(Credentials credentials, Secrets secrets) {
    return new Encryption(
        new Tls(credentials, secrets, TestAuthority.CLUSTER),
        Protection.COMPLETE,
        CompletableFuture::completedFuture);
  }

  @Override
  public TransportEndpoint open() {
    return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /// Retries until the port is free, because the OS may have assigned it to an outgoing connection.
  @Override
  public TransportEndpoint reopen(Address address) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return open(new InetSocketAddress(address.host(), address.port()));
      } catch (UncheckedIOException e) {
        if (System.nanoTime() > end) {
          throw e;
        }
        RealTime.pass(Duration.ofMillis(50));
      }
    }
  }

  TransportEndpoint open(InetSocketAddress where) {
    LoopThread thread = LoopThread.start("endpoint-" + threads.size());
    threads.add(thread);
    EventLoop loop = thread.loop();
    try {
      NodeTransport transport = binder.bind(thread, where);
      // A connect timeout drops the stream's frames, and there is no node here to resend them.
      if (transport instanceof NettyTransport netty) {
        netty.connectTimeout(PATIENCE);
        netty.handshakeTimeout(PATIENCE);
      }
      TransportEndpoint endpoint =
          new TransportEndpoint(
              action -> loop.submit(action).syncUninterruptibly(),
              () -> {
                loop.submit(transport::close).syncUninterruptibly();
                stop(thread);
              });
      endpoint.attach(transport.local(), transport);
      loop.submit(
              () ->
                  transport.open(
                      transport.local(), endpoint::deliver, (_, reason) -> refusals.add(reason)))
          .syncUninterruptibly();
      return endpoint;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Address deadAddress() {
    return new Address(InetAddress.getLoopbackAddress().getHostAddress(), Ports.free());
  }

  /// Whether any endpoint refused a peer with a message that starts with `reason`.
  boolean refused(String reason) {
    return refusals.stream().anyMatch(each -> each.startsWith(reason));
  }

  List<String> refusals() {
    return List.copyOf(refusals);
  }

  /// Returns the combined maximum size of the OS send and receive buffers, or an upper bound if the
  /// OS does not report it.
  @Override
  public long uncountedBytes() {
    return largest("/proc/sys/net/ipv4/tcp_wmem") + largest("/proc/sys/net/ipv4/tcp_rmem");
  }

  /// Returns the off-heap memory used by the buffers of all transports in this process.
  static long nativeBytes() {
    return ((PooledByteBufAllocator) Sockets.ALLOCATOR).metric().usedDirectMemory();
  }

  @Override
  public void close() {
    threads.forEach(RealNetwork::stop);
  }

  private static void stop(LoopThread thread) {
    try {
      thread.stop();
      if (!thread.awaitStopped()) {
        throw new IllegalStateException("a loop does not end");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long largest(String limits) {
    try (Scanner smallestDefaultLargest = new Scanner(Path.of(limits), StandardCharsets.US_ASCII)) {
      return smallestDefaultLargest.tokens().mapToLong(Long::parseLong).max().orElseThrow();
    } catch (IOException e) {
      // This is not Linux. Other systems' buffers are smaller than this bound.
      return 8L << 20;
    }
  }
}
