/// Tests that apply to all wire formats: golden files, unknown fields and malformed input. Start
/// with [MessageBytesTest]; [Samples] has one message of every type.
@NullMarked
package dev.dcore.kernel.wire;

import org.jspecify.annotations.NullMarked;
