/// A trace event for free text ([Remark]), and the text form of all events ([TraceText]).
///
/// Invariant: this package never influences a protocol; it only reports.
@NullMarked
package dev.dcore.kernel.internal.base.tracing;

import org.jspecify.annotations.NullMarked;
