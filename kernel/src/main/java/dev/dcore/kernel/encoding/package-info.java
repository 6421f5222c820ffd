/// The primitives of the Protocol Buffers wire format: [Forwards] reads them, and [Backwards]
/// writes them. `RecordCodec` builds records from them.
///
/// Invariant: this package never reads beyond a limit, or allocates for bytes that are not there.
@NullMarked
package dev.dcore.kernel.encoding;

import org.jspecify.annotations.NullMarked;
