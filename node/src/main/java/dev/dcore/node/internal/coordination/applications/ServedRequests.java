package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.json.JsonLine;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/// Serves an [Application]'s HTTP requests, and maps its exceptions to error responses.
///
/// @param local whether the port is bound to a loopback address
record ServedRequests(ApplicationContext.Answers handler, boolean local) implements RequestHandler {
  /// Matches `Host` headers that name the loopback interface. A remote site cannot have such a
  /// name.
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("(localhost|127[\\d.]+|\\[::1])(:\\d+)?", Pattern.CASE_INSENSITIVE);

  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int UNAVAILABLE = 503;

  @Override
  public Answer answer(Request request) throws RequestRefused, InterruptedException {
    requireSameSite(request);
    try {
      return handler.answer(request);
    } catch (RequestRefused | InterruptedException e) {
      throw e;
    } catch (NumberFormatException e) {
      String input = String.valueOf(e.getMessage()).replace("For input string: ", "");
      throw new RequestRefused(BAD_REQUEST, "this is not a whole number: " + input);
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (NoSuchElementException e) {
      throw new RequestRefused(NOT_FOUND, String.valueOf(e.getMessage()));
    } catch (Exception e) {
      Throwable cause = Failures.causeOf(e);
      if (cause instanceof RuntimeException bug && !(cause instanceof IllegalStateException)) {
        throw bug; // A bug in the application: the server logs it and returns an error.
      }
      if (cause instanceof DcoreException failed) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("error", RequestRefused.of(failed).sentence());
        fields.put("code", failed.code().name());
        return error(UNAVAILABLE, fields);
      }
      throw new RequestRefused(UNAVAILABLE, String.valueOf(cause.getMessage()));
    }
  }

  /// Rejects DNS rebinding and cross-origin requests. Either would let a page from another site
  /// call the application through the user's browser.
  private void requireSameSite(Request request) throws RequestRefused {
    String host = request.header("Host");
    String origin = request.header("Origin");
    if (local && host != null && !LOOPBACK_HOST.matcher(host).matches()) {
      throw new RequestRefused(
          FORBIDDEN, "the host " + host + " is not allowed: use the address 127.0.0.1");
    }
    if (origin != null && !hostName(origin).equalsIgnoreCase(hostName(String.valueOf(host)))) {
      throw new RequestRefused(
          FORBIDDEN, "cross-origin requests from " + origin + " are not allowed");
    }
  }

  /// Extracts the host name from an `Origin` or `Host` header. The port is ignored, so that a page
  /// served by one node may call another node on the same machine.
  private static String hostName(String origin) {
    return origin.replaceFirst("^https?://", "").replaceFirst(":\\d+$", "");
  }

  @Override
  public Answer refusal(int status, String message) {
    return error(status, Map.of("error", message));
  }

  private static Answer error(int status, Map<String, String> fields) {
    return Answer.of(status, "application/json", JsonLine.of(fields));
  }
}
