package dev.dcore.sim.pairs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a method that opens a feature's handles for a [Caller] and returns their [Use].
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Row {
  /// The row's first cell in the manual's table.
  String name();

  /// The features and handles that the row uses.
  Class<?>[] covers() default {};

  /// Whether clients lack this feature.
  boolean membersOnly() default false;

  /// Whether the call ends the caller, so that it runs once, after all other rows.
  boolean last() default false;
}
