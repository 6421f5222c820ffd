package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.FencedReadWriteLock;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.LockLost;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.junit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

/// A client and two threads per member share an account through the JDK's lock interfaces, while
/// all kinds of faults are injected.
@Tag("soak")
@Tag("slow")
class JavaLocksUnderFaultsTest {
  private static final Duration WORK = Duration.ofMillis(400);
  private static final Duration RECOVERY = Duration.ofSeconds(60);

  @Seeds(4)
  void holdersWriteInFencedOrderAndAllContinueAfterTheFaults(long seed) {
    Simulated.run(seed, JavaLocksUnderFaultsTest::share);
  }

  @Seeds(value = 1, first = 1_001)
  void seedRepeatsItsRun(long seed) {
    assertEquals(
        "", Simulated.verify(() -> Runs.drawn(seed), () -> JavaLocksUnderFaultsTest::share));
  }

  private static void share() throws Exception {
    Account account = new Account();
    LocalCluster cluster = LocalCluster.start(3, node -> node.admin().application(account));
    LinearizableStore remote =
        DcoreClient.connect(cluster.node(1).dataDirectory().getParent()).locks();
    Thread _ = Thread.startVirtualThread(() -> account.work("client", remote));
    Thread.sleep(WORK);
    cluster.awaitHealthy();
    account.served.clear();
    assertTrue(
        Awaited.within(RECOVERY, () -> account.served.size() == 7), "only " + account.served);
  }

  /// Models external storage that rejects stale fencing tokens.
  private static final class Account implements Application {
    private final Set<String> served = new TreeSet<>();
    private long highestToken;
    private int balance;

    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("account");
    }

    @Override
    public ApplicationRun start(ApplicationContext context) {
      for (String thread : List.of(" a", " b")) {
        context.thread(() -> work(context.node().name() + thread, context.node().locks()));
      }
      return () -> {};
    }

    void work(String name, LinearizableStore locks) {
      FencedReadWriteLock lock = locks.readWriteLock("account");
      while (!locks.isClosed()) {
        try {
          deposit(lock);
          served.add(name);
        } catch (LockLost _) {
          // The next deposit acquires the lock again.
        } catch (InterruptedException _) {
          return;
        }
      }
    }

    private void deposit(FencedReadWriteLock lock) throws InterruptedException {
      FencedLock write = lock.writeLock();
      write.lock();
      try {
        long token = write.fencingToken();
        assertTrue(token != highestToken, "two holders have one token");
        int before = balance;
        if (passes(token, write)) {
          Thread.sleep(WORK);
        }
        if (passes(token, write)) {
          assertEquals(before, balance++, "a deposit is lost");
        }
        lock.readLock().lock();
      } finally {
        write.unlock();
      }
      try {
        int seen = balance;
        Thread.sleep(WORK);
        if (balance != seen) {
          requireLoss(lock.readLock());
        }
      } finally {
        lock.readLock().unlock();
      }
    }

    private boolean passes(long token, FencedLock lock) throws InterruptedException {
      if (token < highestToken) {
        requireLoss(lock);
        return false;
      }
      highestToken = token;
      return true;
    }

    /// A holder whose clock was frozen can learn only from the store that it lost the lock.
    private static void requireLoss(FencedLock lock) throws InterruptedException {
      Thread.sleep(lock.grant().remaining());
      Thread.sleep(WORK);
      assertEquals(0, lock.holdCount(), "a holder was overtaken, and is not told");
    }
  }
}
