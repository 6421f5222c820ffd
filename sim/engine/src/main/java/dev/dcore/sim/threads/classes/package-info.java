/// Defines and initializes a program's classes in place of the JVM, so that an initializer can
/// block and a later run can reuse the class. Start with [Initialization].
///
/// Invariant: this package never takes over the initialization of a class of the JDK.
@NullMarked
package dev.dcore.sim.threads.classes;

import org.jspecify.annotations.NullMarked;
