/// Runs unmodified third-party servers and libraries as processes in the simulator.
package dev.dcore.checks.libraries;
