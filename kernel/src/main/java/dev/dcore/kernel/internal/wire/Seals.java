package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Crypto.SenderKey;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encrypts and authenticates (*seals*) this node's datagrams, and verifies and decrypts (*opens*)
/// those of other nodes. Confined to the node's loop.
///
/// A replayed datagram is rejected by its counter. It can still be replayed to a different node, or
/// to one that has restarted since. That is harmless, because membership ignores stale messages.
public final class Seals {
  /// The maximum number of replay windows. Above it, the least recently used is evicted. A node
  /// hears from only a few members per second.
  private static final int SENDERS_MAX = 1 << 12;

  /// How far a datagram's counter may lag behind the highest counter seen from its sender. A node
  /// takes several protocol periods to send this many datagrams, counting those to all peers.
  private static final int WINDOW = 1 << 10;

  /// The bits of the datagram counter at this position and above are chosen at random on each
  /// start. They distinguish two nodes that run on copies of one data directory, and so have the
  /// same id and boot number.
  static final int START_SHIFT = 40;

  /// Identifies one run of a sender's process. `start` is the random upper part of its counter.
  private record SenderBoot(NodeId sender, long boot, long start) {}

  private final Crypto crypto;
  private long counter;

  /// The replay windows, least recently used first.
  private final Map<SenderBoot, ReplayWindow> windows =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<SenderBoot, ReplayWindow> eldest) {
          return size() > SENDERS_MAX;
        }
      };

  private Keyring keyring = Keyring.NONE;
  private NodeId self = NodeId.NONE;
  private @Nullable SenderKey sendingKey;

  /// Creates an instance that has no keys yet.
  ///
  /// @param random a new random number for each start of the node
  public Seals(Crypto crypto, long random) {
    this.crypto = crypto;
    // The sign bit is clear, so the counter stays positive.
    this.counter = random >>> (START_SHIFT + 1) << START_SHIFT;
  }

  /// Returns an instance for a node without encryption.
  public static Seals none() {
    return new Seals(
        (_, _) -> {
          throw new IllegalStateException("there are no keys");
        },
        0);
  }

  /// The counter of the next datagram.
  public long nextCounter() {
    return ++counter;
  }

  /// Switches to a new keyring.
  public void use(Keyring newKeyring) {
    keyring = newKeyring;
    sendingKey = null;
  }

  /// Builds a datagram in place, in the array that holds the frame's body, like [Frame#toDatagram].
  /// Seals the datagram if a key is in use.
  ///
  /// @return null if encryption is required but there is no key
  public byte @Nullable [] toDatagram(Frame frame) {
    // Key number 0 means no encryption.
    int number = keyring.used();
    if (number == 0) {
      return keyring.plain() ? frame.toDatagram() : null;
    }
    SenderKey key = sendingKey;
    if (key == null || !self.equals(frame.sender())) {
      byte[] secret = Invariant.present(keyring.keys().get(number), "the active key must exist");
      self = frame.sender();
      key = crypto.derive(secret, self);
      sendingKey = key;
    }
    return frame.toDatagram(number, key);
  }

  /// Parses a received datagram. If it is encrypted, authenticates and decrypts it.
  ///
  /// @throws MalformedFrame if the datagram is malformed, unauthenticated or replayed, or its
  ///   sender is revoked
  public Frame ofDatagram(byte[] bytes) throws MalformedFrame {
    int number = Frame.key(bytes);
    if (number == 0) {
      if (!keyring.plain()) {
        throw new MalformedFrame("it is not encrypted");
      }
      return Frame.ofDatagram(bytes);
    }
    byte[] secret = keyring.keys().get(number);
    if (secret == null) {
      throw new MalformedFrame("it is sealed with key " + number + ", which this node lacks");
    }
    Frame claimed = Frame.ofSealed(bytes);
    if (keyring.revoked().contains(claimed.sender())) {
      throw new MalformedFrame("the certificate of its sender is revoked");
    }
    SenderBoot senderBoot =
        new SenderBoot(claimed.sender(), claimed.boot(), claimed.counter() >>> START_SHIFT);
    ReplayWindow cached = windows.get(senderBoot);
    ReplayWindow window = cached == null ? new ReplayWindow() : cached;
    if (!window.isNew(claimed.counter())) {
      throw new MalformedFrame("it was received before");
    }
    if (!window
        .key(crypto, claimed.sender(), secret)
        .open(bytes, Frame.NONCE_OFFSET, Frame.DATAGRAM_HEADER_BYTES)) {
      throw new MalformedFrame("authentication with key " + number + " failed");
    }
    window.add(claimed.counter());
    windows.putIfAbsent(senderBoot, window);
    return claimed;
  }

  /// Tracks which recent counters have been received from one boot of a sender, with one bit per
  /// counter. It also caches the key derived for that sender.
  private static final class ReplayWindow {
    private final long[] bits = new long[WINDOW / Long.SIZE];
    private long highest = -1;
    private byte @Nullable [] secret;
    private @Nullable SenderKey key;

    SenderKey key(Crypto crypto, NodeId sender, byte[] clusterKey) {
      SenderKey cached = key;
      if (cached == null || !Arrays.equals(secret, clusterKey)) {
        cached = crypto.derive(clusterKey, sender);
        key = cached;
        secret = clusterKey;
      }
      return cached;
    }

    /// Returns whether the counter is neither a duplicate nor too old.
    ///
    /// @param counter the counter of a datagram that has not been authenticated yet. A negative
    ///   value can only be forged, and is rejected
    boolean isNew(long counter) {
      return counter > highest
          || (counter >= 0
              && counter > highest - WINDOW
              && (bits[word(counter)] & bit(counter)) == 0);
    }

    void add(long counter) {
      if (counter - highest >= WINDOW || highest < 0) {
        Arrays.fill(bits, 0);
      } else {
        for (long skipped = highest + 1; skipped <= counter; skipped++) {
          bits[word(skipped)] &= ~bit(skipped);
        }
      }
      highest = Math.max(highest, counter);
      bits[word(counter)] |= bit(counter);
    }

    private static int word(long counter) {
      return (int) (counter / Long.SIZE % (WINDOW / Long.SIZE));
    }

    private static long bit(long counter) {
      return 1L << counter;
    }
  }
}
