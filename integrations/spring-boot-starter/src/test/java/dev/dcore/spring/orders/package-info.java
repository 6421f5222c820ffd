/// Two versions of a Spring application, which `SimulatedVersionsIT` deploys in the simulator.
///
/// Invariant: this package never uses the simulator, or a type that the manual does not document.
package dev.dcore.spring.orders;
