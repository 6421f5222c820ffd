package dev.dcore.sim.junit;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// Marks a property test that must pass for each of many seeds. The seeds run on all cores. A
/// failure names the failing seeds, and the command that replays one. If it has used a
/// `SimulatedCluster` or `Simulated.run`, the method is called again to shrink the run and to draw
/// its report. A failed assumption skips its seed. If all seeds are skipped, so is the test.
///
/// ```java
/// final class CounterTest {
///   @Seeds(200)
///   void neverDecreases(long seed) {
///     ...
///   }
///
///   @Seeds(200)
///   void survivesRandomSteps(Run run) {
///     Choice step = run.choices().choice("step");
///     ...
///   }
/// }
/// ```
///
/// The method takes either the seed as a `long`, or a [Run], which provides the seed and random
/// choices derived from it. The method runs on several threads concurrently, on one instance of the
/// test class. Keep its state in local variables, and use thread-safe objects for totals over all
/// seeds. To test threads or services, prefer `@SimulatedTest`, which gives each seed its own
/// instance and preempts the code under test.
///
/// To save time, simulated processes reuse the classes that were loaded for earlier seeds. A few
/// seeds are then run again with freshly loaded classes, to check that reuse does not change the
/// run. If the test class has a lifecycle method, such as `@BeforeEach` or `@AfterAll`, classes are
/// not reused and a seed that passes runs exactly once. `-Ddcore.seeds.reuse=true` or `false`
/// overrides this.
///
/// `-Ddcore.seed=N` runs only seed N, and `-Ddcore.seeds.times=N` runs N times as many seeds.
/// `-Ddcore.seeds.fresh=TEXT` replaces half of the seeds with seeds derived from the text. If you
/// pass the build number, each build tries new seeds. `-Ddcore.seeds.shard=3/20` runs every
/// twentieth seed, so that twenty machines can share the work. All tests of this kind have the
/// JUnit tag `dcore-seeds`.
// The "exports" warning is suppressed because JUnit need not be a transitive dependency. Any module
// that uses @Seeds already requires it.
@Api
@SuppressWarnings("exports")
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@TestTemplate
@Tag("dcore-seeds")
@ExtendWith(SeedsExtension.class)
public @interface Seeds {
  /// The system property that selects a single seed to run.
  String SEED_PROPERTY = SeedProperties.SEED;

  /// The system property that multiplies the number of seeds.
  String TIMES_PROPERTY = SeedProperties.TIMES;

  /// The number of seeds to run.
  int value();

  /// The first seed. The others follow consecutively.
  long first() default 1;

  /// A custom replay command, printed in place of the default test command. The seed is appended.
  ///
  /// @hidden
  @Internal
  String replay() default "";
}
