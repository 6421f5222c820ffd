package dev.dcore.kernel.annotations;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a type as part of the public API. Later releases keep what the manual shows of it, unless
/// the changelog names a step, and may add methods, enum constants and subtypes of a sealed type.
///
/// The annotation also applies to the type's nested types and members, except those marked
/// [Internal].
@Api
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Api {}
