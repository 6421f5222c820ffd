package dev.dcore.io.internal.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Lets nodes of one process connect over loopback without TLS, whose handshakes would make a
/// cluster in one JVM start a third slower. Thread-safe.
///
/// Other users cannot read loopback traffic, so the two ends only have to recognize each other. The
/// caller knows that this process holds the port. It begins its stream with the listener's random
/// password, which it finds in memory.
final class SameProcess {
  private static final int PASSWORD_BYTES = 16;

  private static final Map<SocketAddress, SameProcess> LISTENERS = new ConcurrentHashMap<>();

  private final Channel listener;
  private final SocketAddress address;
  private final byte[] password = new byte[PASSWORD_BYTES];

  private SameProcess(Channel listener) {
    this.listener = listener;
    this.address = listener.localAddress();
    new SecureRandom().nextBytes(password);
  }

  static SameProcess register(Channel listener) {
    SameProcess registered = new SameProcess(listener);
    LISTENERS.put(registered.address, registered);
    return registered;
  }

  /// Returns the node of this process that listens at an address, or null.
  static @Nullable SameProcess at(SocketAddress address) {
    SameProcess found = LISTENERS.get(address);
    return found != null && found.listener.isOpen() ? found : null;
  }

  /// Sends the password on a connection that was opened after [#at] returned this listener.
  ///
  /// @return false if the listener has closed meanwhile, so that another program may have answered
  boolean greet(Channel connection) {
    if (!listener.isOpen()) {
      return false;
    }
    var _ = connection.writeAndFlush(Unpooled.copiedBuffer(password));
    return true;
  }

  /// Consumes the password, if a stream begins with it. Loopback does not split so short a write.
  boolean admits(ByteBuf first) {
    boolean admitted =
        first.readableBytes() >= PASSWORD_BYTES
            && MessageDigest.isEqual(
                password, ByteBufUtil.getBytes(first, first.readerIndex(), PASSWORD_BYTES));
    if (admitted) {
      first.skipBytes(PASSWORD_BYTES);
    }
    return admitted;
  }

  void unregister() {
    LISTENERS.remove(address, this);
  }
}
