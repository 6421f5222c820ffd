package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import org.jspecify.annotations.Nullable;

/// The wire format of one call's messages, such as gRPC or the gateway's JSON.
interface Encoding {
  /// Returns the maximum size of a message. As in etcd, it is the request limit plus 512 KiB for
  /// framing. A request that exceeds only the request limit is decoded, and then rejected with
  /// etcd's "request is too large" error.
  static int messageBytesMax(EtcdLimits limits) {
    return limits.requestBytesMax() + (512 << 10);
  }

  /// Returns a heap buffer with the unread bytes of `input`, followed by `data`. Bytes that have
  /// been read are never overwritten, because a request that awaits authorization still uses them.
  static ByteBuf append(ByteBuf input, ByteBuf data) {
    int size = data.readableBytes();
    boolean mostlyRead = input.readerIndex() >= input.readableBytes();
    ByteBuf joined =
        mostlyRead ? Unpooled.buffer(input.readableBytes() + size).writeBytes(input) : input;
    return joined.writeBytes(data, data.readerIndex(), size);
  }

  /// Decodes the next request from the received bytes. The message may share memory with `input`,
  /// so add further bytes only with [#append].
  ///
  /// @param ended whether the client has sent everything
  /// @return null if no complete request has arrived
  default @Nullable Message read(ByteBuf input, boolean ended) throws EtcdFailed {
    return Wire.Empty.getDefaultInstance(); // A probe or a page has no body.
  }

  /// Returns the maximum size of a response in this encoding. The store applies a separate limit.
  default long responseBytesMax(Budget budget) {
    return Long.MAX_VALUE;
  }

  /// Returns the number of bytes charged to the [Budget] while a response of this size is unsent.
  default long heldBytes(int size) {
    return size;
  }

  /// Sends a response. The future completes when it is written to the socket.
  ChannelFuture write(Message response);

  /// Ends the call.
  void finish(Status status);
}
