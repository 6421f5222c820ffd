/// Lets two versions of a user's class share a stored value. [UnknownFields] preserves stored
/// fields that the class lacks, and [Defaults] fills in fields that the stored value lacks.
///
/// Invariant: this package never asks which codec wrote a value. It only compares the stored bytes
/// with their [Reencoding], so it works with every codec that writes JSON.
@NullMarked
package dev.dcore.node.internal.base.evolution;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// Unknown fields are found by comparing a stored value with the result of decoding and encoding it.
// That needs no schema, and no help from the codec. See
// docs/reference/codecs.md#how-unknown-fields-survive.
//
// Rejected alternatives:
//
// - Refuse every write over an unknown field. A removed field looks like an added one, so its value
//   could never be updated again.
// - Copy unknown fields into a custom CRDT's new state. Only the user's `join` knows whether a
//   field belongs to the winning state, and how to merge two values of it.
// - Match a changed list element by its position. A replaced element would silently get its
//   predecessor's fields.
// - Read before every `put`. Every write would pay a round trip for what happens only during a
//   deployment.
//
// A codec proves that it can read a value back by doing so. The default codec skips that for types
// whose every value is known to survive, which covers most messages. A difference that no getter
// shows only causes a warning, because a cache looks just like a lost field. Class names are stored
// only for sealed types, because a name that may stand for any class lets stored bytes run code.
// See docs/guides/values.md#supported-types.
