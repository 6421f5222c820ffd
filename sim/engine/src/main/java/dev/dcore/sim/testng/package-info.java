/// Tells the users of TestNG how to simulate their tests.
///
/// Invariant: this package never acts without `-Ddcore.simulate`.
@NullMarked
package dev.dcore.sim.testng;

import org.jspecify.annotations.NullMarked;
