/// Tells the users of TestNG how to simulate their tests. It is not part of the engine, whose own
/// tests Surefire would select differently if that depended on TestNG.
///
/// Invariant: this package never acts without `-Ddcore.simulate`.
@NullMarked
package dev.dcore.sim.testng;

import org.jspecify.annotations.NullMarked;
