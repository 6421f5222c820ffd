package dev.dcore.kernel.internal.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SealsTest {
  private static final NodeId SENDER = new NodeId(1, 2);
  private static final int WINDOW = 1 << 10;
  private static final String AGAIN = "it was received before";

  /// A fake cipher that encrypts nothing. Its tag identifies the key and the sender.
  private static final Crypto MARKS =
      (key, sender) -> {
        long mark = Mix.combine(key[0], sender.high()) + sender.low();
        return new Crypto.SenderKey() {
          @Override
          public void seal(byte[] bytes, int nonce, int header) {
            Bytes.putLong(bytes, bytes.length - TAG, mark);
          }

          @Override
          public boolean open(byte[] bytes, int nonce, int header) {
            return Bytes.getLong(bytes, bytes.length - TAG) == mark;
          }
        };
      };

  private static final int TAG = Crypto.TAG_BYTES;

  private final Seals sender = seals(5L << 60, ring(1, false, 1));
  private final Seals receiver = seals(0, ring(1, false, 1));

  @Test
  void aDatagramIsAcceptedOnce() throws Exception {
    byte[] datagram = next(sender);

    Frame frame = receiver.ofDatagram(datagram.clone());

    assertEquals(SENDER, frame.sender());
    assertArrayEquals(new byte[] {1, 2, 3}, frame.body().copy());
    assertEquals(AGAIN, refusal(receiver, datagram));
  }

  @Test
  void reorderedDatagramsWithinTheWindowAreEachAcceptedOnce() throws Exception {
    Random random = new Random(1);
    for (int round = 0; round < 20; round++) {
      List<byte[]> datagrams = new ArrayList<>();
      for (int i = 0; i < WINDOW; i++) {
        datagrams.add(next(sender));
      }
      Collections.shuffle(datagrams, random);
      for (byte[] datagram : datagrams) {
        receiver.ofDatagram(datagram.clone());
      }
      datagrams.forEach(datagram -> assertEquals(AGAIN, refusal(receiver, datagram)));
    }
  }

  @Test
  void theWindowEndsWhereItsBitsEnd() throws Exception {
    byte[] tooLate = next(sender);
    byte[] last = next(sender);
    for (int i = 0; i < WINDOW - 2; i++) {
      next(sender);
    }
    receiver.ofDatagram(next(sender));

    receiver.ofDatagram(last.clone());
    assertEquals(AGAIN, refusal(receiver, last));
    assertEquals(AGAIN, refusal(receiver, tooLate));
  }

  @Test
  void aLeapOverTheWholeWindowForgetsNothingThatMatters() throws Exception {
    byte[] old = next(sender);
    receiver.ofDatagram(old.clone());
    for (int i = 0; i < 3 * WINDOW - 1; i++) {
      next(sender);
    }
    byte[] before = next(sender);
    byte[] leap = next(sender);
    receiver.ofDatagram(leap.clone());

    assertEquals(AGAIN, refusal(receiver, leap));
    assertEquals(AGAIN, refusal(receiver, old));
    receiver.ofDatagram(before);
  }

  /// Two nodes started from copies of one data directory must not share a replay window.
  @Test
  void anotherStartWithTheSameBootNumberHasItsOwnWindow() throws Exception {
    Seals twin = seals(3L << 60, ring(1, false, 1));
    for (int i = 0; i < 3; i++) {
      receiver.ofDatagram(next(sender));
      receiver.ofDatagram(next(twin));
    }
  }

  @Test
  void theCounterOfEachStartIsPositiveAndHasRoom() {
    for (long random : new long[] {0, -1, Long.MIN_VALUE, Long.MAX_VALUE}) {
      long first = seals(random, Keyring.NONE).nextCounter();
      assertFalse(first < 0 || first + (1L << Seals.START_SHIFT) - 2 < 0, "of " + random);
    }
  }

  /// The counter is read before the sender is authenticated, so no value may crash the node.
  @Test
  void anyForgedCounterIsRefusedWithoutACrash() {
    for (long counter :
        new long[] {
          0, -1, -64, -100, -WINDOW, Long.MIN_VALUE, Long.MIN_VALUE + 1, Long.MAX_VALUE
        }) {
      byte[] forged = next(sender);
      Bytes.putLong(forged, Frame.NONCE_OFFSET + Integer.BYTES, counter);
      forged[forged.length - TAG]++;
      String refusal = refusal(receiver, forged);
      assertEquals(
          counter < 0 ? AGAIN : "authentication with key 1 failed", refusal, "counter " + counter);
    }
  }

  @Test
  void anyBytesAreRefusedOrReadWithoutACrash() {
    byte[] good = next(sender);
    Random random = new Random(1);
    int taken = 0;
    for (int i = 0; i < 200_000; i++) {
      int length = random.nextInt(8) == 0 ? random.nextInt(good.length + 9) : good.length;
      byte[] bytes = Arrays.copyOf(good, length);
      for (int change = random.nextInt(4); change >= 0 && length > 0; change--) {
        bytes[random.nextInt(length)] = (byte) (random.nextBoolean() ? random.nextInt() : 0xFF);
      }
      try {
        Frame _ = receiver.ofDatagram(bytes);
        taken++;
      } catch (MalformedFrame _) {
        // This is the only documented error.
      }
    }
    assertTrue(taken > 0, "some are as good as the first one");
  }

  /// Otherwise an attacker could lock a member out by forging a much higher counter.
  @Test
  void aForgedDatagramDoesNotChangeTheWindow() throws Exception {
    byte[] datagram = next(sender);
    byte[] forged = datagram.clone();
    forged[forged.length - TAG]++;

    assertEquals("authentication with key 1 failed", refusal(receiver, forged));
    receiver.ofDatagram(datagram);
  }

  @Test
  void anUnknownKeyIsNamed() {
    sender.use(ring(2, false, 1, 2));
    assertEquals("it is sealed with key 2, which this node lacks", refusal(receiver, next(sender)));
  }

  @Test
  void keysRotateWhileDatagramsAreInFlight() throws Exception {
    receiver.use(ring(1, false, 1, 2));
    byte[] late = next(sender);
    sender.use(ring(2, false, 1, 2));
    byte[] first = next(sender);

    receiver.ofDatagram(first);
    receiver.ofDatagram(late);
    receiver.ofDatagram(next(sender));
    receiver.use(ring(2, false, 2));
    receiver.ofDatagram(next(sender));
  }

  @Test
  void plainDatagramsAreAcceptedWhileTheKeyringAllowsThem() throws Exception {
    Seals none = Seals.none();
    receiver.use(ring(1, true, 1));
    assertEquals(SENDER, receiver.ofDatagram(next(none)).sender());

    receiver.use(ring(1, false, 1));
    assertEquals("it is not encrypted", refusal(receiver, next(none)));
  }

  @Test
  void withoutAKeyNothingIsSentThatHasToBeSealed() {
    sender.use(ring(0, false));
    assertNull(sender.toDatagram(frame(sender)));

    sender.use(ring(0, true));
    assertNotNull(sender.toDatagram(frame(sender)));
  }

  @Test
  void aNodeWithoutKeysRefusesWhatIsSealed() {
    assertEquals(
        "it is sealed with key 1, which this node lacks", refusal(Seals.none(), next(sender)));
  }

  private static Seals seals(long random, Keyring keyring) {
    Seals seals = new Seals(MARKS, random);
    seals.use(keyring);
    return seals;
  }

  private static Keyring ring(int used, boolean plain, int... numbers) {
    TreeMap<Integer, byte[]> keys = new TreeMap<>();
    for (int number : numbers) {
      byte[] key = new byte[Crypto.KEY_BYTES];
      key[0] = (byte) number;
      keys.put(number, key);
    }
    return new Keyring(keys, used, plain);
  }

  private static byte[] next(Seals seals) {
    byte[] datagram = seals.toDatagram(frame(seals));
    assertNotNull(datagram);
    return datagram;
  }

  private static Frame frame(Seals seals) {
    Slice body = Slice.of(new byte[] {1, 2, 3});
    return Frames.datagram(new Frame(1, 2, 3, SENDER, 4, seals.nextCounter(), body));
  }

  private static String refusal(Seals seals, byte[] datagram) {
    return assertThrows(MalformedFrame.class, () -> seals.ofDatagram(datagram.clone())).reason();
  }
}
