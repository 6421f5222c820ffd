/// Commands that send and receive messages. Start with [MessageText].
///
/// Invariant: this package never changes a member's state directly. It only delivers messages, and
/// their handlers decide what happens.
@NullMarked
package dev.dcore.cli.messages;

import org.jspecify.annotations.NullMarked;
