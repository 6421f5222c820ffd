package dev.dcore.kernel.annotations;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a type or member that is public only because other packages of this project use it. Do not
/// use such an element: it is left out of the Javadoc, and any release may change or remove it.
///
/// On a type, the annotation also covers the nested types and members.
@Api
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD, ElementType.FIELD})
public @interface Internal {}
