/// Encodes ordinary classes with Jackson. Start with [dev.dcore.jackson.JacksonCodec].
/// `Conventions` aligns a mapper with the default codec, and `JacksonFormat` reads and writes.
///
/// Invariant: this package never lets stored bytes choose a class that the declared type does not
/// name.
@NullMarked
package dev.dcore.jackson;

import org.jspecify.annotations.NullMarked;
