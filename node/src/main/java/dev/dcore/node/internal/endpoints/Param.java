package dev.dcore.node.internal.endpoints;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Describes a component of a request record. It is needed only if the component's name and type
/// are not sufficient.
///
/// Each component maps to an HTTP query parameter. It can be a string, bytes, a number, a boolean,
/// a `Duration` in milliseconds, an `Instant` in milliseconds since 1970, an enum in lower case, or
/// a list of strings (a repeated parameter). The components of a nested record become parameters
/// too. A parameter is required unless it is `@Nullable`, a list, a boolean, or has a default.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Param {
  /// The parameter's description in the API reference.
  String value() default "";

  /// The name of the query parameter. If empty, the component's name is used.
  String name() default "";

  long min() default 0;

  long max() default Long.MAX_VALUE;

  /// The default value, written as in a query string. Clients omit a parameter that has its default
  /// value, so the request also works with an agent that lacks the parameter. The default may lie
  /// outside [#min] and [#max].
  String orElse() default "";

  /// The error message for an invalid value. By default it is derived from the type and bounds.
  String refusal() default "";

  /// Whether a boolean parameter treats every value except `true` as false, instead of rejecting a
  /// misspelt value. Do not use this for a new parameter.
  boolean lenient() default false;

  /// If positive, the component is sent as the request's body, and this is its maximum size in
  /// bytes. Bytes are sent unchanged, a string in UTF-8, and a record as JSON.
  int body() default 0;
}
