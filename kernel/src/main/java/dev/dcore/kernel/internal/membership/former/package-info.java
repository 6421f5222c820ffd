/// Remembers members that have died or left: how long ago, and whether they are *written off*, that
/// is, gone for good. Start with [dev.dcore.kernel.internal.membership.former.FormerMembers].
///
/// Invariant: this package never reports a member as written off while the node lists it as live.
package dev.dcore.kernel.internal.membership.former;

// Design decisions
//
// - `write-off` is a command of its own, and reaping writes no lasting member off. Forgetting a
//   replica can discard its updates, which `force-leave` and reaping never do.
// - A temporary member that is written off without a hand-over leaves the quorums, but is not
//   forgotten yet. It may only be cut off, and time alone should not discard what it wrote
//   meanwhile.
// - Ages and write-offs travel in their own messages, to three fixed peers. Inside the member list,
//   they would change its digests. Fixed peers need no idle traffic.
// - The instances of a written-off agent move to another key before they are deleted. The agent has
//   no copy from which to restore them if it returns.
