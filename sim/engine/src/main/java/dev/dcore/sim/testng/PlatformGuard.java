package dev.dcore.sim.testng;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.base.SuiteFlag;
import java.util.stream.Stream;
import org.testng.IExecutionListener;

/// Fails a build that has `-Ddcore.simulate`, but runs TestNG without the JUnit Platform. TestNG
/// finds it as a service, on any JDK.
@Internal
public final class PlatformGuard implements IExecutionListener {
  @Override
  public void onExecutionStart() {
    if (SuiteFlag.isSet()
        && Stream.of(new Throwable().getStackTrace())
            .noneMatch(frame -> frame.getClassName().startsWith("org.junit."))) {
      throw new IllegalStateException(
          SuiteFlag.NAME
              + " needs TestNG to run on the JUnit Platform: use Surefire 3.6 or later, or with Gradle,"
              + " useJUnitPlatform() and the dependency org.junit.support:testng-engine");
    }
  }

  /// TestNG 6 has no default for it.
  @Override
  public void onExecutionFinish() {}
}
