/// Rules for all modules, checked against class files and sources. Start with [ArchitectureTest].
///
/// Invariant: this package never initializes a class that it checks.
@NullMarked
package dev.dcore.checks.architecture;

import org.jspecify.annotations.NullMarked;
