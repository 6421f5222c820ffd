package dev.dcore.kernel.identity;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The tags that a node announces about itself, sorted by their unique keys.
///
/// @param tags at most [#BYTES_MAX] bytes in total, because gossip carries them in one datagram
@Api
public record Metadata(List<Tag> tags) {
  /// The size limit of all tags together. It is under half a datagram, so that a member's
  /// announcement always fits in a gossip message.
  public static final int BYTES_MAX = 512;

  /// The metadata of a node without tags.
  public static final Metadata EMPTY = new Metadata(List.of());

  /// @throws IllegalArgumentException if a key occurs twice, or the tags take more than
  ///   [#BYTES_MAX] bytes
  public Metadata {
    List<Tag> sorted = new ArrayList<>(tags);
    sorted.sort(Comparator.comparing(Tag::key));
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).key().equals(sorted.get(i - 1).key())) {
        throw new IllegalArgumentException("tag \"" + sorted.get(i).key() + "\" is given twice");
      }
    }
    tags = List.copyOf(sorted);
    int bytes = size(tags);
    if (bytes > BYTES_MAX) {
      throw new IllegalArgumentException(
          "tags take " + bytes + " bytes; the limit is " + BYTES_MAX);
    }
  }

  /// Returns metadata with the entries of a map as its tags.
  ///
  /// @throws IllegalArgumentException if the tags take more than [#BYTES_MAX] bytes
  public static Metadata of(Map<String, String> tags) {
    List<Tag> list = new ArrayList<>();
    tags.forEach((key, value) -> list.add(new Tag(key, value)));
    return new Metadata(list);
  }

  /// Like the constructor, but returns the shared [#EMPTY] in the common case of no tags.
  ///
  /// @hidden
  @Internal
  public static Metadata ofTags(List<Tag> tags) {
    return tags.isEmpty() ? EMPTY : new Metadata(tags);
  }

  /// Returns the value of a tag, or an empty string if the tag is absent.
  public String value(String key) {
    for (Tag tag : tags) {
      if (tag.key().equals(key)) {
        return tag.value();
      }
    }
    return "";
  }

  /// Returns the tags as a new map, sorted by key.
  public Map<String, String> asMap() {
    Map<String, String> map = new TreeMap<>();
    tags.forEach(tag -> map.put(tag.key(), tag.value()));
    return map;
  }

  /// An upper bound of the encoded size, in bytes.
  private static int size(List<Tag> tags) {
    int bytes = 0;
    for (Tag tag : tags) {
      // Each tag has 6 bytes of field headers. Keys are ASCII.
      bytes += tag.key().length() + Bytes.utf8(tag.value()).length + 6;
    }
    return bytes;
  }
}
