package dev.dcore.checks.guides;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process of a reader's program, on a member or as a client. Its threads share the fate of its
/// machine: they are paused, cut off and killed with it.
final class Reader {
  private final Readers readers;
  private final String name;
  private final Dcore dcore;
  private final Platform platform;
  private final List<Loop> loops = new ArrayList<>();

  Reader(Readers readers, String name, Dcore dcore, Platform platform) {
    this.readers = readers;
    this.name = name;
    this.dcore = dcore;
    this.platform = platform;
  }

  String name() {
    return name;
  }

  Dcore dcore() {
    return dcore;
  }

  boolean isMember() {
    return dcore instanceof Node;
  }

  Node node() {
    return (Node) dcore;
  }

  Platform platform() {
    return platform;
  }

  List<Loop> loops() {
    return loops;
  }

  /// Returns an action that opens or closes a worker or subscriber, according to whether consumers
  /// are deployed at that time.
  Guide.Action consumer(Supplier<Subscription> open) {
    List<Subscription> opened = new ArrayList<>();
    return () -> {
      if (readers.hasConsumers() && opened.isEmpty()) {
        opened.add(open.get());
      } else if (!readers.hasConsumers() && !opened.isEmpty()) {
        opened.removeFirst().close();
      }
    };
  }

  void run(Subject subject, Guide guide) {
    Loop loop = new Loop(subject, guide);
    loops.add(loop);
    var _ = platform.within(() -> Thread.startVirtualThread(loop::run));
  }

  /// The thread that runs one guide's program.
  final class Loop {
    final Subject subject;
    private final Guide guide;
    private final Semaphore alarm = new Semaphore(0);
    private Guide.@Nullable Program program;

    /// Whether the program has succeeded in what the current phase asks of it.
    boolean isDone;

    @Nullable Exception failure;
    private int phases;

    private Loop(Subject subject, Guide guide) {
      this.subject = subject;
      this.guide = guide;
    }

    void onPhase() {
      phases++;
      isDone = false;
      alarm.release();
    }

    private void run() {
      while (true) {
        try {
          alarm.drainPermits();
          attempt();
          var _ = alarm.tryAcquire(readers.thinkTime().toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          failure = e;
        }
      }
    }

    private void attempt() {
      int phase = phases;
      Readers.Phase goal = readers.phase();
      if (isDone && goal != Readers.Phase.FREE) {
        return;
      }
      try {
        if (program == null) {
          program = guide.start(Reader.this);
        }
        (goal == Readers.Phase.VERIFY ? program.verify() : program.round()).run();
        isDone = phase == phases;
        failure = null;
      } catch (NullPointerException | ClassCastException | IndexOutOfBoundsException e) {
        throw new AssertionError(subject + " on " + name + " fails with " + e, e);
      } catch (Exception e) {
        failure = e;
      }
    }
  }
}
