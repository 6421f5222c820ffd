package shop;

import static org.testng.Assert.assertEquals;

import org.testng.annotations.*;

/** TestNG does not find the dependencies of a nested class. */
public class Lifecycle {
  String calls = "";

  @BeforeSuite public void all() { calls += "suite "; }
  @BeforeClass public void type() { calls += "class "; }
  @BeforeMethod public void method() { calls += "method "; }

  @Test(timeOut = 600_000) public void first() { calls += "first "; }

  @Test(dependsOnMethods = "first", expectedExceptions = IllegalStateException.class)
  public void second() throws Exception {
    Four.together(() -> {});
    assertEquals(calls, "suite class method first method ");
    throw new IllegalStateException();
  }
}
