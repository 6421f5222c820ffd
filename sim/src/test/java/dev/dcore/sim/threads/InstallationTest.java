package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.instrument.Instrumentation;
import org.junit.jupiter.api.Test;

final class InstallationTest {
  private static final class Broken {
    static final int PORT = Integer.parseInt("unset");
  }

  @Test
  void classThatFailedToInitializeIsSkipped() throws Exception {
    assertThrows(ExceptionInInitializerError.class, () -> IO.println(Broken.PORT));
    Instrumentation jvm = Agent.attach();
    assertThrows(InternalError.class, () -> jvm.retransformClasses(Broken.class));

    assertDoesNotThrow(() -> Installation.retransform(jvm, Broken.class, InstallationTest.class));
  }
}
