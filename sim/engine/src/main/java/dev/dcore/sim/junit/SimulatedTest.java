package dev.dcore.sim.junit;

import dev.dcore.kernel.annotations.Api;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs an ordinary JUnit test in the simulator, once for each seed. On a class, it applies to all
/// tests, including those of subclasses and `@Nested` classes. On a method, it implies `@Test`.
///
/// ```java
/// @SimulatedTest
/// class WalletTest {
///   @BeforeEach void open() { ... }
///
///   @Test void isNeverOverdrawn() { ... }
/// }
/// ```
///
/// Each seed runs one test as if it were alone in a new JVM: with its own static fields, system
/// properties and files, and with all lifecycle methods and extensions. The threads of the test and
/// of its libraries are preempted, and time is virtual. To start other processes and inject faults,
/// use [dev.dcore.sim.program.Simulated].
///
/// A failure includes the command that replays its seed.
// JUnit is not a transitive dependency: any module that uses this annotation already requires it.
@Api
@SuppressWarnings("exports")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Test
@Tag("dcore-seeds")
@ExtendWith(OnlySimulated.class)
public @interface SimulatedTest {
  /// The number of seeds for each test. The annotation nearest to the test decides.
  int seeds() default 100;
}
