package dev.dcore.spring;

import dev.dcore.kernel.annotations.Api;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a bean's method the handler of a [dev.dcore.node.JobQueue], while the application context
/// runs.
///
/// ```java
/// @JobWorker(queue = "mails", concurrency = 8)
/// void send(Mail mail) {
///   mailer.send(mail.to(), mail.text());
/// }
/// ```
///
/// The job is acknowledged when the method returns, and retried with a backoff if it throws. The
/// method must therefore be `void` and not `@Async`. Proxies apply as usual, so `@Transactional`
/// commits before the acknowledgement. The method may have these parameters, in any order:
///
/// - the job's body, decoded to the parameter's type
/// - the [dev.dcore.node.Job], with its number, attempt and fencing token
/// - a [dev.dcore.node.TextTransaction] on the key-value store. The job is acknowledged in the same
///   transaction, so the writes take effect exactly once. If the transaction conflicts, the method
///   is called again
///
/// Text attributes may contain `${…}` placeholders and `#{…}` expressions.
@Api
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface JobWorker {
  /// The queue's name, 1 to 200 characters.
  String queue();

  /// How many jobs this instance runs at once, up to 1,000. With 0 it takes no jobs.
  int concurrency() default 1;

  /// The same setting as [#concurrency], but as a string so that it can contain a placeholder. If
  /// it is not empty, it overrides the numeric attribute.
  String concurrencyString() default "";

  /// The time after which another worker can take over a job if this instance dies, for example
  /// `2m`. The minimum is one second, and the default is 30 seconds. It does not limit how long the
  /// method may run.
  String visibilityTimeout() default "";
}
