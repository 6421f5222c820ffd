package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.campaign.runner.ProgramTarget;
import java.util.function.BiFunction;

/// A test method, or one of its invocations.
///
/// @param type the binary name of its class
/// @param name is unique within the package, such as `WalletTest.withdraws[2]`
/// @param targets creates the test's target from the name of its report, and an action that
///   prepares each run
public record SuiteTest(
    String type, String method, String name, BiFunction<String, Runnable, ProgramTarget> targets) {
  String qualifiedName() {
    return type.substring(0, type.lastIndexOf('.') + 1) + name;
  }
}
