/// A kit for testing the crash consistency of any storage system, including this project's. Start
/// with [CrashSubject]; [CrashMatrix] tries every crash point.
///
/// Invariant: this package never looks into the storage that it tests.
@NullMarked
package dev.dcore.sim.crash;

import org.jspecify.annotations.NullMarked;
