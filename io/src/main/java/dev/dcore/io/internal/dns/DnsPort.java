package dev.dcore.io.internal.dns;

import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.net.Sockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDatagramChannelConfig;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsResponse;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.TcpDnsQueryDecoder;
import io.netty.handler.codec.dns.TcpDnsResponseEncoder;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A DNS server on one port, over UDP and TCP. The port is bound first, and queries wait until
/// [#serve] is called. Thread-safe.
///
/// There is no authentication: any client that reaches the port can query the zone.
public final class DnsPort implements AutoCloseable {
  /// Maximum number of queries in flight. Further queries are dropped, and clients retry them.
  private static final int QUERIES_MAX = 1_000;

  /// Above this limit the oldest connection is closed, so idle clients cannot lock others out.
  private static final int CONNECTIONS_MAX = 200;

  /// Maximum number of per-address UDP sockets when the port is bound to the wildcard address. A
  /// typical host has far fewer addresses. Beyond the limit, the OS chooses a response's source
  /// address.
  private static final int SOURCES_MAX = 256;

  private static final int HEADER_BYTES = 12;
  private static final int RESPONSE_BIT = 0x80;

  private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false, true);
  private static final Logger LOG = LoggerFactory.getLogger(DnsPort.class);

  private final LoopThread thread = LoopThread.start("dns");
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final Semaphore queryPermits = new Semaphore(QUERIES_MAX);
  private final Channel udpChannel;
  private final Channel tcpListener;

  /// One UDP socket per local address; see [#bindEach].
  private final List<Channel> perAddress = new ArrayList<>();

  private volatile @Nullable DnsResponder responder;

  // The open TCP connections, oldest first. Confined to the event loop.
  private final Set<Channel> connections = new LinkedHashSet<>();

  /// The UDP sockets that `send` has bound on demand, by local address.
  private final Map<InetSocketAddress, ChannelFuture> sources = new HashMap<>();

  /// Binds the UDP and TCP sockets.
  ///
  /// @param local this machine's addresses if `bind` is the wildcard address, and otherwise an
  ///   empty list
  DnsPort(InetSocketAddress bind, List<InetAddress> local) throws IOException {
    try {
      Sockets bound =
          Sockets.bind(
              bind,
              thread.server(ALLOCATOR, this::prepareStream),
              datagramSocket(bind, bind.getAddress().isAnyLocalAddress()));
      udpChannel = Objects.requireNonNull(bound.datagrams());
      tcpListener = bound.streams();
      if (!(udpChannel.config() instanceof EpollDatagramChannelConfig)) {
        bindEach(local);
      }
    } catch (IOException e) {
      thread.stop();
      throw e;
    }
  }

  /// Binds the port.
  ///
  /// @param bind the address to listen on; port 0 picks a free port
  /// @throws IOException if the port is in use or the address is not local
  public static DnsPort take(InetSocketAddress bind) throws IOException {
    return new DnsPort(
        bind,
        bind.getAddress().isAnyLocalAddress()
            ? NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList()
            : List.of());
  }

  /// Returns the bound address, with the actual port.
  public InetSocketAddress address() {
    return (InetSocketAddress) udpChannel.localAddress();
  }

  /// Starts answering queries. Call it once.
  public void serve(DnsZone zone) {
    responder = new DnsResponder(zone);
    udpChannel.config().setAutoRead(true);
    perAddress.forEach(each -> each.config().setAutoRead(true));
    tcpListener.config().setAutoRead(true);
  }

  /// Releases the port. Must not be called on the event loop.
  @Override
  public void close() {
    thread.stopAndWait();
    executor.shutdownNow();
  }

  /// Binds a socket to each local address. A response must come from the address that the query was
  /// sent to, but a JDK wildcard socket does not report that address. The wildcard socket still
  /// serves addresses that cannot be bound or are added later.
  private void bindEach(List<InetAddress> local) {
    boolean onlyIpv4 = address().getAddress() instanceof Inet4Address;
    for (InetAddress each : local) {
      if (perAddress.size() < SOURCES_MAX && (each instanceof Inet4Address || !onlyIpv4)) {
        ChannelFuture bound = bindShared(new InetSocketAddress(each, address().getPort()));
        if (bound.awaitUninterruptibly().isSuccess()) {
          perAddress.add(bound.channel());
        }
      }
    }
  }

  private ChannelFuture bindShared(InetSocketAddress address) {
    return datagramSocket(address, true).bind(address);
  }

  /// Configures a UDP socket without binding it.
  ///
  /// @param shared whether the wildcard socket shares the port with the per-address sockets
  private Bootstrap datagramSocket(InetSocketAddress address, boolean shared) {
    return thread
        .datagrams(address.getAddress(), ALLOCATOR)
        .handler(LoopThread.preparing(channel -> prepareDatagrams(channel, shared)));
  }

  private void prepareDatagrams(Channel channel, boolean shared) {
    if (shared && channel.config() instanceof EpollDatagramChannelConfig config) {
      config.setReusePort(true).setIpRecvOrigDestAddr(true);
    } else if (shared) {
      boolean _ = channel.config().setOption(ChannelOption.SO_REUSEADDR, true);
    }
    channel
        .pipeline()
        .addLast(new DatagramDnsResponseEncoder(), new UdpDecoder(), new UdpQueryHandler());
  }

  /// Sends a response from the address that its query was sent to, since clients accept no other
  /// (RFC 2181, 4.1). A wildcard socket cannot choose its source address, so each address gets its
  /// own socket. Called on the loop.
  private void send(Channel queryChannel, DatagramDnsResponse response) {
    InetSocketAddress queriedAddress = response.sender();
    ChannelFuture source = sources.get(queriedAddress);
    if (source == null
        && !queriedAddress.getAddress().isAnyLocalAddress()
        && !queriedAddress.equals(queryChannel.localAddress())
        && sources.size() < SOURCES_MAX) {
      source = bindShared(queriedAddress);
      source.channel().config().setAutoRead(true);
      sources.put(queriedAddress, source);
    }
    if (source == null) {
      var _ = queryChannel.writeAndFlush(response);
    } else {
      Channel local = source.channel();
      source.addListener(
          bound -> {
            var _ = (bound.isSuccess() ? local : queryChannel).writeAndFlush(response);
          });
    }
  }

  private void prepareStream(Channel channel) {
    if (connections.size() >= CONNECTIONS_MAX) {
      var _ = connections.iterator().next().close();
    }
    connections.add(channel);
    channel.closeFuture().addListener(_ -> connections.remove(channel));
    boolean _ = channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel
        .pipeline()
        .addLast(new TcpDnsQueryDecoder(), new TcpDnsResponseEncoder(), new TcpQueryHandler());
  }

  /// Builds the response on a separate thread, since a zone lookup may block.
  ///
  /// @param response an empty response with the query's id
  /// @return a future that completes on the loop, and fails if the query is dropped
  private <R extends DnsResponse> CompletableFuture<R> answer(
      Channel channel, DnsQuery query, R response) {
    DnsResponder currentResponder = responder;
    if (currentResponder == null || !queryPermits.tryAcquire()) {
      return CompletableFuture.failedFuture(new RejectedExecutionException("too many queries"));
    }
    query.retain();
    boolean datagram = response instanceof DatagramDnsResponse;
    return CompletableFuture.supplyAsync(
            () -> currentResponder.answer(query, response, datagram), executor)
        .whenCompleteAsync(
            (_, failure) -> {
              query.release();
              queryPermits.release();
              if (failure != null) {
                LOG.warn("a DNS query failed", failure);
              }
            },
            channel.eventLoop());
  }

  /// Decodes datagrams. It answers a malformed query with `FORMERR`, and drops other malformed
  /// input.
  private final class UdpDecoder extends DatagramDnsQueryDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, DatagramPacket packet, List<Object> out) {
      ByteBuf content = packet.content();
      int begin = content.readerIndex();
      boolean isQuery =
          content.readableBytes() >= HEADER_BYTES
              && (content.getByte(begin + 2) & RESPONSE_BIT) == 0;
      try {
        super.decode(context, packet, out);
      } catch (Exception _) {
        if (isQuery) {
          int id = content.getUnsignedShort(begin);
          send(
              context.channel(),
              new DatagramDnsResponse(
                  /* sender= */ packet.recipient(),
                  /* recipient= */ packet.sender(),
                  id,
                  DnsOpCode.QUERY,
                  DnsResponseCode.FORMERR));
        }
      }
    }
  }

  private final class UdpQueryHandler extends SimpleChannelInboundHandler<DatagramDnsQuery> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
      DatagramDnsResponse empty =
          new DatagramDnsResponse(
              /* sender= */ query.recipient(), /* recipient= */ query.sender(), query.id());
      var _ =
          answer(context.channel(), query, empty).thenAccept(full -> send(context.channel(), full));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("a datagram was not answered", cause);
    }
  }

  private final class TcpQueryHandler extends SimpleChannelInboundHandler<DnsQuery> {
    private int unanswered;
    private boolean inputEnded;

    @Override
    protected void channelRead0(ChannelHandlerContext context, DnsQuery query) {
      if (!context.channel().isWritable()) {
        var _ = context.close(); // The client is not reading its responses.
        return;
      }
      unanswered++;
      var _ =
          answer(context.channel(), query, new DefaultDnsResponse(query.id()))
              .thenAccept(
                  response -> {
                    var _ = context.writeAndFlush(response);
                  })
              .whenComplete(
                  (_, _) -> {
                    unanswered--;
                    closeIfDone(context);
                  });
    }

    /// A client that has closed its sending side still gets its answers.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        inputEnded = true;
        closeIfDone(context);
      }
    }

    private void closeIfDone(ChannelHandlerContext context) {
      if (inputEnded && unanswered == 0) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close(); // The rest of the stream cannot be parsed either.
    }
  }
}
