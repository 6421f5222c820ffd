package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.net.Encryption;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.net.Way;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.transport.Address;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that injected faults have the configured magnitude. The test advances the loop's clock
/// manually.
final class FaultStrengthTest {
  private static final Address PEER = new Address("peer", 1);

  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final Faults faults = new Faults("one");
  private final Network network = new Network();
  private final NodeTransport sender =
      new FaultyTransport(network, faults, new Embedded(loop.eventLoop()), 7);
  private final List<TransportEvent> told = new ArrayList<>();
  private int nowMillis;

  @BeforeEach
  void open() {
    loop.freezeTime();
    faults.setLoop(new Embedded(loop.eventLoop()));
    sender.open(sender.local(), told::add, (_, _) -> {});
  }

  @Test
  void datagramsAreDelayedEvenlyWithinTheJitter() {
    begin("net one->* --delay 400ms --jitter 100ms");
    for (int i = 0; i < 2_000; i++) {
      sender.sendDatagram(PEER, new byte[1]);
    }
    pass(500);

    assertEquals(2_000, network.sentMillis.size());
    for (int quarter = 0; quarter <= 4; quarter++) {
      assertEquals(300 + 50 * quarter, network.sentMillis.get(1_999 * quarter / 4), 5.0);
    }
    assertTrue(network.sentMillis.getFirst() >= 300);
  }

  @Test
  void framesOfAStreamAreLateByExactlyTheDelay() {
    begin("net one->* --delay 400ms");
    sendFrames(1);
    pass(30);
    sendFrames(1);
    pass(1_000);

    assertEquals(List.of(400, 430), network.sentMillis);
  }

  @Test
  void datagramsAreLostAtTheConfiguredRate() {
    begin("net one->* --drop 20%");
    for (int i = 0; i < 50_000; i++) {
      sender.sendDatagram(PEER, new byte[1]);
    }

    assertEquals(0.8, network.sentMillis.size() / 50_000.0, 0.005);
  }

  /// Frames are retransmitted after 200, 600 and 1,400 ms.
  @Test
  void framesOfACutStreamComeInOrderWithTheFirstRetransmissionAfterItIsHealed() {
    begin("partition one");
    sendFrames(10);
    pass(300);
    faults.heal();
    pass(2_000);

    assertEquals(Collections.nCopies(10, 600), network.sentMillis);
    assertEquals(IntStream.range(0, 10).boxed().toList(), network.frames);
    assertEquals(List.of(), told);
  }

  @Test
  void aStreamThatStaysCutBreaksOnceAndTheNextFrameOpensAnother() {
    begin("partition one");
    sendFrames(10);
    pass(1_399);
    assertEquals(List.of(), told);
    pass(1);
    assertInstanceOf(TransportEvent.StreamClosed.class, told.getFirst());

    faults.heal();
    sender.sendStream(PEER, 2, new byte[] {42});
    pass(5_000);
    assertEquals(List.of(42), network.frames);
    assertEquals(1, told.size());
  }

  @Test
  void aFaultEndsAfterItsTime() {
    faults.begin("1", Fault.parse("net one->* --drop 100%"), Duration.ofSeconds(1));
    pass(999);
    sender.sendDatagram(PEER, new byte[1]);
    pass(1);
    sender.sendDatagram(PEER, new byte[1]);

    assertEquals(List.of(1_000), network.sentMillis);
  }

  @Test
  void eachDiskOperationTakesLongerAndAFullDiskTakesNoMoreBlocks(@TempDir Path directory)
      throws Exception {
    BlockingQueue<DiskEvent> ended = new LinkedBlockingQueue<>();
    List<DiskEvent> heard = new ArrayList<>();
    FileDisk real = new FileDisk("test", directory, ended::add);
    FaultyDisk disk =
        new FaultyDisk(real, directory, faults, new Embedded(loop.eventLoop()), heard::add);
    try {
      begin("disk one --slow 400ms");
      disk.write(1, "file", 0, new byte[1]);
      disk.completed(ended.take());
      pass(399);
      assertEquals(List.of(), heard);

      faults.heal();
      disk.write(2, "file", 0, new byte[1]); // It does not overtake the slow one.
      disk.completed(ended.take());
      assertEquals(List.of(), heard);
      pass(1);
      assertEquals(List.of(new DiskEvent.Done(1), new DiskEvent.Done(2)), heard);

      begin("disk one --full");
      disk.write(3, "file", 10, new byte[1]); // Within its first block.
      disk.completed(ended.take());
      assertEquals(new DiskEvent.Done(3), heard.getLast());
      disk.write(4, "file", 4_096, new byte[1]);
      disk.completed(ended.take());
      assertTrue(assertInstanceOf(DiskEvent.Failed.class, heard.getLast()).full());
    } finally {
      real.close(() -> {});
    }
  }

  private void begin(String fault) {
    faults.begin(fault, Fault.parse(fault), Duration.ofMinutes(5));
  }

  private void sendFrames(int count) {
    for (byte i = 0; i < count; i++) {
      sender.sendStream(PEER, 1, new byte[] {i});
    }
  }

  private void pass(int millis) {
    loop.runPendingTasks();
    for (int i = 0; i < millis; i++) {
      nowMillis++;
      loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      loop.runPendingTasks();
    }
  }

  /// Records the frames that get past the faults, and when they are sent.
  private final class Network implements NodeTransport {
    final List<Integer> sentMillis = new ArrayList<>();

    /// The first byte of each frame.
    final List<Integer> frames = new ArrayList<>();

    @Override
    public void sendDatagram(Address to, byte[] frame) {
      sentMillis.add(nowMillis);
      frames.add((int) frame[0]);
    }

    @Override
    public void send(Way way, long ticket, byte[] frame) {
      sendDatagram(way.to(), frame);
    }

    @Override
    public Address local() {
      return new Address("one", 1);
    }

    @Override
    public void protect(Encryption encryption) {}

    @Override
    public void open(Address advertised, Consumer<TransportEvent> events, Refusals refusals) {}

    @Override
    public void consumed(long inboundStream, int bytes) {}

    @Override
    public void close() {}
  }

  private record Embedded(EventLoop loop) implements Loop {
    @Override
    public boolean later(Runnable task, boolean wakes) {
      loop.execute(task);
      return true;
    }

    @Override
    public Future<?> schedule(long delayNanos, Runnable task) {
      return loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public long nanoTime() {
      return loop.ticker().nanoTime();
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void stop() {}

    @Override
    public boolean awaitStopped() {
      return true;
    }
  }
}
