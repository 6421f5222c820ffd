/// Encodes ordinary classes with Jackson. Start with [dev.dcore.jackson.JacksonCodec].
/// `Conventions` configures a mapper to write the same JSON as the default codec, and
/// `JacksonFormat` reads and writes values.
///
/// Invariant: stored bytes can never make this package instantiate an arbitrary class. They can
/// select only a class that the declared type refers to.
@NullMarked
package dev.dcore.jackson;

import org.jspecify.annotations.NullMarked;
