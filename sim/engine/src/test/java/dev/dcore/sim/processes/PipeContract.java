package dev.dcore.sim.processes;

import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;

/// Pipes, alone and with selectors.
final class PipeContract extends Contract {
  private final Pipe.SourceChannel source;
  private final Pipe.SinkChannel sink;

  PipeContract() throws IOException {
    Pipe pipe = Pipe.open();
    source = pipe.source();
    sink = pipe.sink();
  }

  private static ByteBuffer bytes(int count) {
    return ByteBuffer.allocate(count);
  }

  public void aPipeCarriesBytesUntilItsEnd() throws Exception {
    ByteBuffer[] into = {bytes(9), bytes(3), bytes(4)};
    see(() -> source.read(bytes(0)));
    see(() -> sink.write(new ByteBuffer[] {bytes(2), ByteBuffer.wrap(new byte[] {1, 2, 3})}));
    sink.close();
    see(() -> source.read(bytes(1).asReadOnlyBuffer()));
    see(() -> source.read(into, 2, 2));
    see(() -> source.read(into, 1, 2));
    see(() -> Arrays.stream(into).map(ByteBuffer::array).toArray());
    see(() -> source.read(bytes(1)));
    see(() -> sink.write(bytes(1)));
    source.close();
    see(() -> source.read(bytes(1)));
  }

  public void aLargeWriteWaitsForTheReader() throws Exception {
    byte[] sent = new byte[3 << 20];
    new Random(1).nextBytes(sent);
    FutureTask<Integer> write = new FutureTask<>(() -> sink.write(ByteBuffer.wrap(sent)));
    Thread.ofPlatform().start(write);
    see(() -> Arrays.equals(sent, Channels.newInputStream(source).readNBytes(sent.length)));
    see(write::get);
    source.close();
    see(() -> sink.write(bytes(0)));
    see(() -> sink.write(bytes(1)));
  }

  public void aFullPipeSplitsNoSmallWrite() throws Exception {
    try (Selector selector = Selector.open()) {
      sink.configureBlocking(false).register(selector, OP_WRITE);
      see(() -> sink.write(bytes(3 << 20)) < 3 << 20);
      see(selector::selectNow);
      see(() -> source.read(bytes(10)));
      see(() -> sink.write(bytes(11)));
      disturb(selector::select, _ -> () -> source.read(bytes(1 << 20)));
      see(() -> sink.write(bytes(11)));
    }
  }

  public void bytesAndTheEndWakeASelector() throws Exception {
    try (Selector selector = Selector.open()) {
      see(() -> source.register(selector, OP_READ));
      SelectionKey key = source.configureBlocking(false).register(selector, OP_READ);
      see(() -> key.interestOps(OP_WRITE));
      see(() -> source.read(bytes(1)));
      see(selector::selectNow);
      disturb(selector::select, _ -> () -> sink.write(bytes(1)));
      see(key::readyOps);
      see(() -> source.read(bytes(2)));
      selector.selectedKeys().clear();
      disturb(selector::select, _ -> sink::close);
      see(() -> source.read(bytes(1)));
    }
  }

  public void aRegisteredEndClosesWithTheNextSelection() throws Exception {
    try (Selector selector = Selector.open()) {
      sink.configureBlocking(false).register(selector, 0);
      sink.close();
      source.configureBlocking(false);
      see(() -> source.read(bytes(1)));
      source.configureBlocking(true);
      disturb(() -> source.read(bytes(1)), _ -> selector::selectNow);
    }
  }

  public void anInterruptClosesABlockedEnd() throws Exception {
    disturb(() -> sink.write(bytes(3 << 20)), thread -> thread::interrupt);
    see(sink::isOpen);
    Pipe empty = Pipe.open();
    disturb(() -> empty.source().read(bytes(1)), thread -> thread::interrupt);
    see(() -> empty.sink().write(bytes(1)));
  }

  public void closingEndsARead() throws Exception {
    disturb(
        () -> {
          try {
            return source.read(bytes(1));
          } catch (ClosedChannelException _) {
            return "closed"; // Its subclass depends on whether the thread had blocked.
          }
        },
        _ -> source::close);
  }
}
