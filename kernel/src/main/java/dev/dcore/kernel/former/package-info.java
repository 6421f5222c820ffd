/// Remembers members that have died or left: how long ago, and whether they are *written off*, that
/// is, gone for good. Start with [dev.dcore.kernel.former.FormerMembers].
///
/// Invariant: this package never reports a member as written off while the node lists it as live.
package dev.dcore.kernel.former;
