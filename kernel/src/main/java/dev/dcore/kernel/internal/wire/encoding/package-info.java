/// The primitives of the Protocol Buffers wire format: [WireReader] reads them, and [WireWriter]
/// writes them. `RecordCodec` builds records from them.
///
/// Invariant: this package never reads beyond the end of its input. It checks each length prefix
/// against the remaining input before it allocates memory.
@NullMarked
package dev.dcore.kernel.internal.wire.encoding;

import org.jspecify.annotations.NullMarked;
