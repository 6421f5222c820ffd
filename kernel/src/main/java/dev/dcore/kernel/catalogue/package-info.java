/// The records of service discovery: a [Registration] announces an [Instance], which has a
/// [Health].
///
/// Invariant: this package never checks or stores an instance; it only describes one.
@NullMarked
package dev.dcore.kernel.catalogue;

import org.jspecify.annotations.NullMarked;
