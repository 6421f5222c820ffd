/// The worker of a queue and the process of a user's command, for programs and for the command line
/// alike. Start with [Worker].
///
/// Invariant: this package never gives a job back while the work on it still runs, except with a
/// delay as long as the job's visibility timeout.
@NullMarked
package dev.dcore.node.work;

import org.jspecify.annotations.NullMarked;
