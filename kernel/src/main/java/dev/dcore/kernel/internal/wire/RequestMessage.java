package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.transport.Address;

/// The messages that a requester and a server exchange over a stream connection.
public sealed interface RequestMessage {
  /// The largest body: an eighth of what one stream frame may hold.
  int BODY_BYTES_MAX = 2 << 20;

  /// The addressee of a message for whichever node listens at the address.
  long ANY_NODE = 0;

  /// A request that expects a [Reply].
  ///
  /// @param id a number that is unique among the requests that the requester has sent since it
  ///   started
  /// @param subject the name that selects the server's handler
  /// @param addressee the low half of the server's node id, or [#ANY_NODE]. Another node may have
  ///   taken the server's address, and must not serve the request
  record Request(long id, String subject, Address replyTo, byte[] body, long addressee)
      implements RequestMessage {
    private static final int SUBJECT_MAX = 64;

    /// @throws IllegalArgumentException if the subject is empty or too long, or the body too large
    public Request {
      require(subject, body);
    }

    private static void require(String subject, byte[] body) {
      if (subject.isEmpty() || subject.length() > SUBJECT_MAX) {
        throw new IllegalArgumentException("a subject must have 1 to 64 characters");
      }
      if (body.length > BODY_BYTES_MAX) {
        throw new IllegalArgumentException("the body of a request can have at most 2 MiB");
      }
    }
  }

  /// A one-way message that gets no response.
  ///
  /// @param addressee as in a [Request]
  record Notice(String subject, byte[] body, long addressee) implements RequestMessage {
    public Notice {
      Request.require(subject, body);
    }
  }

  /// The response to the [Request] with the same id.
  ///
  /// @param accepted whether the request succeeded. If so, `body` is the result; otherwise
  ///   `refusal` is the error
  record Reply(long id, boolean accepted, byte[] body, Refusal refusal) implements RequestMessage {
    private static final int REASON_MAX = 256;

    /// @throws IllegalArgumentException if the body is too large
    public Reply {
      if (body.length > BODY_BYTES_MAX) {
        throw new IllegalArgumentException("the body of a reply can have at most 2 MiB");
      }
      int length = Math.min(refusal.sentence().length(), REASON_MAX);
      refusal = new Refusal(refusal.code(), refusal.sentence().substring(0, length));
    }
  }
}
