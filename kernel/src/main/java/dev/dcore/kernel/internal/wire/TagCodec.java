package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.transport.RecordCodec;

/// The codec for a key-value tag. Messages and files use the same encoding.
public final class TagCodec {
  public static final RecordCodec<Tag> CODEC =
      RecordCodec.<Tag>of("tag")
          .text(1, Tag::key)
          .text(2, Tag::value)
          .build(in -> new Tag(in.text(1), in.text(2)));

  private TagCodec() {}
}
