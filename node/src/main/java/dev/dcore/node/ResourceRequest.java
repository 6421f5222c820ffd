package dev.dcore.node;

import dev.dcore.node.messaging.Payloads;
import java.io.IOException;

/// A request to a resource, as its owner gets it.
public final class ResourceRequest {
  private final String name;
  private final byte[] body;
  private final Payloads payloads;

  ResourceRequest(String name, byte[] body, Payloads payloads) {
    this.name = name;
    this.body = body;
    this.payloads = payloads;
  }

  /// The simple name of the message's class, or the one that the sender gave it.
  public String name() {
    return name;
  }

  /// The message.
  ///
  /// @param type `byte[]` gives what was sent as it is
  /// @throws IOException when it is none of this type
  public <T> T as(Class<T> type) throws IOException {
    return payloads.decode(body, type);
  }
}
