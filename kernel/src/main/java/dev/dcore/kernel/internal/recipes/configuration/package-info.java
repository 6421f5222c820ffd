/// Shared configuration on top of any key-value store. Every program that uses a key validates each
/// change to it, and the change takes effect for all of them or for none. Start with
/// [ConfigurationDuty].
///
/// Invariant: this package never interprets a value.
@NullMarked
package dev.dcore.kernel.internal.recipes.configuration;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// A change is a proposal in the store. Each program writes its verdict, and any member that sees
// all verdicts commits the decision. This needs only transactions, so it works on every
// coordinator.
//
// Rejected alternatives:
//
// - Ask all members, then write. A program that starts in between is not asked.
// - Validators in the state machine. Each new rule would need a new release on all voters.
// - Exempt deletions or histories from quotas. Clients write these keys directly, so a team could
//   store any amount. A change that does not fit ends with a write that shrinks its key instead.
