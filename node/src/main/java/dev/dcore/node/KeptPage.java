package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.util.List;

/// A batch of messages that [KeptTopic#read] returns from a durable topic. Only one program at a
/// time, the *reader*, may read on behalf of a named subscriber.
///
/// @param reader the reader ID to pass to the next [KeptTopic#read]. It is 0 if another program is
///   the reader, or if the caller has lost that role. Passing 0 asks to become the reader again
@Api
public record KeptPage(long reader, List<KeptMessage> messages) {
  public KeptPage {
    messages = List.copyOf(messages);
  }
}
