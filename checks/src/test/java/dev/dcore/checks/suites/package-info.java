/// Other projects' own tests, on a real JVM and in the simulator. Start at `SuitesIT`.
package dev.dcore.checks.suites;
