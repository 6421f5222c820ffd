package dev.dcore.spring;

import dev.dcore.kernel.annotations.Api;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs a `@Scheduled` method on only one instance of the application. Runs never overlap.
///
/// ```java
/// @Scheduled(cron = "0 0 3 * * *")
/// @OnOneInstance
/// void report() {
///   storage.write(report, ScheduledRun.current().fencingToken());
/// }
/// ```
///
/// The instances elect a leader for each method, and only the leader follows the schedule. A new
/// leader looks up the last run in the store. If another run has become due since then, the leader
/// runs the method at once, and otherwise it waits. Each tick of a cron schedule runs at most once,
/// even if the instances' clocks disagree. A run that crashes is therefore not repeated.
///
/// A leader that loses contact with the cluster interrupts the method before another instance can
/// begin. A paused process cannot do that in time, so pass [ScheduledRun#fencingToken] to any
/// system that the method writes to. That system can then reject writes from a former leader.
///
/// The method must be `void` and not `@Async`, because a run ends when the method returns. Spring's
/// proxies apply as usual, so a transaction commits before the run ends. The annotation affects
/// only calls from the scheduler, not direct calls from the application.
@Api
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface OnOneInstance {
  /// The name of the election that decides which instance runs the method. All applications on the
  /// cluster share one namespace for these names. The name may contain `${…}` placeholders. The
  /// default is `APPLICATION/BEAN.METHOD`, which requires `spring.application.name`.
  ///
  /// Renaming the application, bean or method changes the default. In that case, set this attribute
  /// to the old name. Otherwise old and new instances hold separate elections during an upgrade,
  /// and both run the method.
  String value() default "";
}
