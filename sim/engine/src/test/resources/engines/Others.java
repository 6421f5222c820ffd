package shop;

import static org.testng.Assert.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.suite.api.SelectClasses;
import org.testng.SkipException;
import org.testng.annotations.*;

/** Tests of TestNG, and of the JUnit Platform's own suites. */
public class Others {
  public static class Rows {
    @DataProvider public Object[][] rows() { return new Object[][] {{1}, {0}, {2}}; }

    @Test(dataProvider = "rows") public void counts(int least) throws Exception {
      if (least == 0) {
        throw new SkipException("not this row");
      }
      assertEquals(Math.min(least, Four.count()), least);
    }
  }

  public static class Pool {
    final AtomicInteger hits = new AtomicInteger();

    @Test(invocationCount = 2, threadPoolSize = 2) public void counts() { hits.incrementAndGet(); }
  }

  public static class Session implements LauncherSessionListener {
    static boolean isOpen;

    @Override public void launcherSessionOpened(LauncherSession session) { isOpen = true; }
  }

  public static class Five {
    @org.junit.jupiter.api.Test void needsTheSession() throws Exception {
      assertEquals(Session.isOpen, true);
      assertEquals(Four.count(), 2);
    }

    @dev.dcore.sim.junit.SimulatedTest(seeds = 1) void isAnnotated() {
      assertEquals(Session.isOpen, true);
    }
  }

  @org.junit.platform.suite.api.Suite
  @SelectClasses(Five.class)
  public static class Mixed {}
}
