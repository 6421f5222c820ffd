import org.jspecify.annotations.NullMarked;

/// A codec for ordinary classes. Start with [dev.dcore.jackson.JacksonCodec].
@NullMarked
module dev.dcore.jackson {
  requires transitive dev.dcore.node;
  requires transitive tools.jackson.databind;

  exports dev.dcore.jackson;
}
