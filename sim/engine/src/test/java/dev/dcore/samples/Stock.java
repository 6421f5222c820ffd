package dev.dcore.samples;

import java.util.concurrent.atomic.AtomicInteger;

/// A program that can lose an update. It is outside `dev.dcore.sim`, whose classes are not
/// preempted.
public final class Stock {
  final AtomicInteger sold = new AtomicInteger();

  void sell() {
    sold.set(sold.get() + 1);
  }

  void main() throws InterruptedException {
    Thread other = Thread.ofPlatform().start(this::sell);
    sell();
    other.join();
    if (sold.get() != 2) {
      throw new AssertionError("a sale is lost");
    }
  }

  /// A correct program with a thread.
  public static final class Correct {
    void main() throws InterruptedException {
      Thread.ofPlatform().start(new Stock()::sell).join();
    }
  }
}
