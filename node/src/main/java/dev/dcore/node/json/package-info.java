/// Maps records to JSON and back. Start at [Mapper]; a [Dialect] holds what differs between users'
/// values and the admin API. Jackson parses and prints the text. [CheckedFormat] refuses a user's
/// value that would not be read back equal.
///
/// Invariant: this package never names a package of this module other than `base`.
@NullMarked
package dev.dcore.node.json;

import org.jspecify.annotations.NullMarked;
