/// Bugs that the simulator reproduces in other projects. Start with [dev.dcore.checks.bugs.Replay].
package dev.dcore.checks.bugs;
