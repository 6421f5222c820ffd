package shop;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.*;
import org.junit.experimental.runners.Enclosed;
import org.junit.experimental.theories.*;
import org.junit.rules.*;
import org.junit.runner.*;
import org.junit.runner.notification.RunNotifier;
import org.junit.runners.*;

/** Tests of JUnit 3 and 4. Each that loses an update does so only in the simulator. */
public class Four {
  static void together(Runnable task) throws InterruptedException {
    Thread other = new Thread(task);
    other.start();
    task.run();
    other.join();
  }

  /** Returns 2, or 1 in some seeds. */
  static int count() throws InterruptedException {
    AtomicInteger count = new AtomicInteger();
    boolean isSimulated = Four.class.getClassLoader().getName() == null;
    together(isSimulated ? () -> count.set(count.get() + 1) : count::incrementAndGet);
    return count.get();
  }

  public static class Rules {
    static int classes;
    int hits;
    int setUps;

    @Rule public Timeout timeout = Timeout.seconds(600);
    @Rule public TemporaryFolder folder = new TemporaryFolder();
    @Rule public ExpectedException thrown = ExpectedException.none();

    @BeforeClass public static void start() { classes++; }
    @Before public void setUp() { setUps++; }

    @Test public void hasItsFixtures() throws Exception {
      together(() -> {});
      assertEquals(List.of(1, 1), List.of(classes, setUps));
      assertTrue(folder.newFile("a").exists());
      thrown.expect(IllegalStateException.class);
      throw new IllegalStateException();
    }

    @Test public void hasOneThread() {}
    @Test public void races() throws Exception { together(() -> hits++); }
    @Test public void assumes() { Assume.assumeTrue(false); }
    @Ignore @Test public void isIgnored() {}
  }

  @RunWith(Parameterized.class)
  public static class Rows {
    @Parameterized.Parameter public String row;

    @Parameterized.Parameters(name = "{0}")
    public static List<String> rows() { return List.of("safe", "a/b"); }

    @Test public void counts() throws Exception { assertTrue(count() == 2 || row.equals("safe")); }
  }

  /** The name of its row has an identity hash. */
  @RunWith(Parameterized.class)
  public static class Unnamed {
    @Parameterized.Parameter public Object row;

    @Parameterized.Parameters(name = "{0}")
    public static List<Object> rows() { return List.of(new Object()); }

    @Test public void counts() throws Exception { assertEquals(2, count()); }
  }

  @RunWith(Theories.class)
  public static class Points {
    @DataPoints public static int[] points = {2, 3};

    @Theory public void holds(int least) throws Exception { assertTrue(count() + 1 >= least); }
  }

  public static class Three extends junit.framework.TestCase {
    private int expected;

    @Override protected void setUp() { expected = 2; }

    public void testCounts() throws Exception { assertEquals(expected, count()); }
  }

  @RunWith(Enclosed.class)
  public static class Outer {
    @RunWith(Suite.class)
    @Suite.SuiteClasses({Rows.class, Points.class, Three.class})
    public static class All {}
  }

  /** The rule runs the tests on another thread. */
  public static class Timed {
    @ClassRule public static Timeout timeout = Timeout.seconds(600);

    @Test public void a() {}
    @Test public void b() {}
    @Test public void c() throws Exception { assertEquals(2, count()); }
  }

  public static class Refused {
    @Test public void hasOneThread() {}
    @Test public void startsAProcess() throws Exception {
      together(() -> {});
      new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-version").start().waitFor();
    }
  }

  /** It cannot be filtered, and its test is no method. */
  @RunWith(Custom.class)
  public static class Custom extends Runner {
    public static int runs;
    private final Description test = Description.createTestDescription(Custom.class, "it counts");

    public Custom(Class<?> type) {}

    @Override public Description getDescription() {
      Description all = Description.createSuiteDescription(Custom.class);
      all.addChild(test);
      return all;
    }

    @Override public void run(RunNotifier notifier) {
      notifier.fireTestStarted(test);
      try {
        assertEquals(1, ++runs);
        assertEquals(2, count());
      } catch (AssertionError | InterruptedException e) {
        notifier.fireTestFailure(new org.junit.runner.notification.Failure(test, e));
      }
      notifier.fireTestFinished(test);
    }
  }
}
