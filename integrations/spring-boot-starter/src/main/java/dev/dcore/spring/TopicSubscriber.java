package dev.dcore.spring;

import dev.dcore.kernel.annotations.Api;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a bean's method a subscriber of a [durable topic][dev.dcore.node.KeptTopic], while the
/// application context runs.
///
/// ```java
/// @TopicSubscriber(topic = "prices", name = "reports")
/// void record(Price price) {
///   reports.add(price);
/// }
/// ```
///
/// The method gets each message at least once, one at a time and in order. If it throws, it gets
/// the same message again after a backoff. It must therefore be `void` and not `@Async`. Proxies
/// apply as usual, so `@Transactional` commits before the progress is saved. The method may have
/// these parameters, in any order:
///
/// - the message's body, decoded to the parameter's type
/// - the [dev.dcore.node.KeptMessage], with its number and time
/// - a [dev.dcore.node.TextTransaction] on the key-value store. The message is acknowledged in the
///   same transaction, so the writes take effect exactly once. If the transaction conflicts, the
///   method is called again
///
/// Attributes may contain `${…}` placeholders and `#{…}` expressions.
@Api
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface TopicSubscriber {
  /// The topic's name, 1 to 200 characters.
  String topic();

  /// The name under which the progress is saved, 1 to 200 characters. If several instances use the
  /// same name, one gets the messages and the others stand by. A subscriber with a new name starts
  /// at the oldest message.
  String name();
}
