package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OpenDescriptors;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A selector for simulated sockets and pipes. Its keys keep the order of their registration.
final class SimSelector extends AbstractSelector {

  /// The timeout value of a selection that does not block.
  private static final long NO_WAIT = -1;

  /// After this many consecutive `selectNow` calls, each further call takes `SPIN_NANOS` of virtual
  /// time.
  private static final int POLLS_MAX = 4;

  private static final long SPIN_NANOS = 250_000;

  private final Carrier carrier;
  private final Set<SelectionKey> keys = new LinkedHashSet<>();
  private final Set<SelectionKey> selected = new LinkedHashSet<>();
  private final Waiters waiters = new Waiters();
  private final OpenDescriptors.Descriptor descriptor = OpenDescriptors.open();
  private boolean woken;

  /// The number of `selectNow` calls since the simulator last scheduled a thread.
  private int polls;

  /// The simulator's count of scheduling steps at the last `selectNow` call.
  private long pollStep;

  SimSelector(Carrier carrier, SelectorProvider provider) {
    super(provider);
    this.carrier = carrier;
  }

  @Override
  protected SelectionKey register(
      AbstractSelectableChannel channel, int operations, @Nullable Object attachment) {
    requireOpen();
    Key key = new Key(channel, SocketHooks.pollableOf(carrier, channel), operations);
    key.attach(attachment);
    Order.release(this);
    keys.add(key);
    key.polled.selecting.add(waiters);
    return key;
  }

  private void requireOpen() {
    if (!isOpen()) {
      throw new ClosedSelectorException();
    }
  }

  @Override
  public Set<SelectionKey> keys() {
    requireOpen();
    return Collections.unmodifiableSet(keys);
  }

  @Override
  public Set<SelectionKey> selectedKeys() {
    requireOpen();
    return selected;
  }

  @Override
  public int selectNow() {
    polls = pollStep == carrier.steps() ? polls + 1 : 1;
    pollStep = carrier.steps();
    // An event loop busy-polls when its next timer is less than a millisecond away. Let virtual
    // time pass, so that the timer becomes due.
    if (polls > POLLS_MAX) {
      boolean _ = carrier.delay(SPIN_NANOS, false);
    }
    return await(NO_WAIT);
  }

  @Override
  public int select() {
    return await(0);
  }

  @Override
  public int select(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("Negative timeout");
    }
    return await(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /// Performs one selection. As with a real selector, a change to a key's interest set takes effect
  /// only in the next selection.
  ///
  /// @param nanos the timeout; 0 to wait indefinitely, or `NO_WAIT` not to wait at all
  private int await(long nanos) {
    requireOpen();
    carrier.onPoll();
    long begin = System.nanoTime();
    removeCancelled();
    List<Key> watched = keys.stream().map(Key.class::cast).toList();
    watched.forEach(key -> key.selectionInterests = key.interests);
    while (nanos != NO_WAIT
        && !woken
        && !Thread.currentThread().isInterrupted()
        && watched.stream().noneMatch(key -> key.readyNow() != 0)) {
      long left = nanos - (System.nanoTime() - begin);
      if (nanos != 0 && left <= 0) {
        break;
      }
      waiters.await(nanos == 0 ? 0 : left, true);
    }
    Order.acquire(this);
    woken = false;
    removeCancelled();
    int updated = 0;
    for (Key key : watched) {
      int ready = key.readyNow();
      int previouslyReady = selected.contains(key) ? key.ready : 0;
      if ((ready & ~previouslyReady) != 0) {
        key.ready = previouslyReady | ready;
        selected.add(key);
        updated++;
      }
    }
    return updated;
  }

  private void removeCancelled() {
    if (!cancelledKeys().isEmpty()) {
      cancelledKeys().clear();
      keys.stream().filter(key -> !key.isValid()).toList().forEach(key -> remove((Key) key));
    }
  }

  private void remove(Key key) {
    keys.remove(key);
    selected.remove(key);
    key.polled.selecting.remove(waiters);
    deregister(key);
    if (!key.channel.isOpen() && !key.channel.isRegistered()) {
      key.polled.release(key.channel);
    }
  }

  @Override
  public Selector wakeup() {
    Order.release(this);
    woken = true;
    waiters.wake();
    return this;
  }

  @Override
  protected void implCloseSelector() throws IOException {
    descriptor.close();
    var _ = wakeup();
    for (SelectionKey key : List.copyOf(keys)) {
      key.cancel();
      remove((Key) key);
    }
  }

  private final class Key extends AbstractSelectionKey {
    final SelectableChannel channel;
    final Pollable polled;
    int interests;

    /// The key's interest set when the current selection began.
    int selectionInterests;

    int ready;

    Key(SelectableChannel channel, Pollable polled, int interests) {
      this.channel = channel;
      this.polled = polled;
      this.interests = interests;
    }

    int readyNow() {
      int now = isValid() ? polled.ready() & selectionInterests : 0;
      if (now != 0 && channel instanceof SocketChannel stream) {
        return stream.isConnectionPending() ? now & OP_CONNECT : now & ~OP_CONNECT;
      }
      return now;
    }

    private void requireValid() {
      if (!isValid()) {
        throw new CancelledKeyException();
      }
    }

    @Override
    public SelectableChannel channel() {
      return channel;
    }

    @Override
    public Selector selector() {
      return SimSelector.this;
    }

    @Override
    public int interestOps() {
      requireValid();
      return interests;
    }

    @Override
    public SelectionKey interestOps(int operations) {
      requireValid();
      if ((operations & ~channel.validOps()) != 0) {
        throw new IllegalArgumentException();
      }
      Order.release(SimSelector.this);
      interests = operations;
      return this;
    }

    @Override
    public int readyOps() {
      requireValid();
      return ready;
    }
  }
}
