package dev.dcore.io.http;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import java.io.IOException;

/// Handles the requests of an [HttpPort]. Each request has its own thread, so a handler may block.
@Internal
public interface RequestHandler {
  /// Handles a request, and returns the response.
  ///
  /// @throws IOException if the client has disconnected
  Answer answer(Request request) throws RequestRefused, IOException, InterruptedException;

  /// Returns the response for an error. Called for requests that [#answer] rejects, and for input
  /// that is not a valid request.
  Answer refusal(int status, String message);

  /// Like [#refusal(int, String)], for a handler whose error responses include the code.
  default Answer refusal(int status, ErrorCode code, String message) {
    return refusal(status, message);
  }

  /// Returns whether this path is a health probe. The port reserves some connections for such
  /// probes.
  default boolean isProbe(String path) {
    return false;
  }

  /// Returns whether a request is a renewal or a health probe, which must not wait for other
  /// requests. Called on the event loop.
  ///
  /// @param target the request's path and query, as they were sent
  default boolean isUpkeep(String target) {
    return false;
  }

  /// Returns the `WWW-Authenticate` header of a 401 response (RFC 9110, 11.6.1), or an empty string
  /// for none.
  default String challenge() {
    return "";
  }
}
