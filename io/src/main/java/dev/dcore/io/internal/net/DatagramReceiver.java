package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;

/// Passes UDP datagrams to the node, and drops oversized ones. Neither bad input nor a network
/// error closes the socket. The handler is `@Sharable` because the search for a free port may add
/// it to several sockets.
@Sharable
final class DatagramReceiver extends SimpleChannelInboundHandler<DatagramPacket> {
  private final NettyTransport transport;

  DatagramReceiver(NettyTransport transport) {
    this.transport = transport;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
    if (packet.content().readableBytes() <= Transport.DATAGRAM_BYTES_MAX
        && packet.sender().getPort() != 0) {
      transport.onReceived(
          new TransportEvent.DatagramReceived(
              NettyTransport.address(packet.sender()), ByteBufUtil.getBytes(packet.content())));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LoopThread.escalate(cause);
    // If the error was not escalated as fatal, ignore it. A failed send is treated like packet
    // loss.
  }
}
