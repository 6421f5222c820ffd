package dev.dcore.node;

import java.util.List;

/// The next messages of a subscriber.
///
/// @param reader names the reader in its next request, see [KeptTopic#read]; 0 while another one
///   reads for the subscriber, or when this one has lost its place and begins again
public record KeptPage(long reader, List<KeptMessage> messages) {
  public KeptPage {
    messages = List.copyOf(messages);
  }
}
