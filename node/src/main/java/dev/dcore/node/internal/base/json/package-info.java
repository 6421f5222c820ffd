/// Maps records to JSON and back, using Jackson to parse and print the text. Start with [Mapper].
/// Users' values and the admin API follow different JSON conventions, each defined by a [Dialect].
/// [CheckedFormat] rejects a user's value if encoding and decoding would change it.
///
/// Invariant: this package never depends on a package of this module other than `base`.
@NullMarked
package dev.dcore.node.internal.base.json;

import org.jspecify.annotations.NullMarked;
