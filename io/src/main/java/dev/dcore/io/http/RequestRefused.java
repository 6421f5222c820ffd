package dev.dcore.io.http;

import java.util.Collection;

/// A request that is answered with an error.
public class RequestRefused extends Exception {
  private static final long serialVersionUID = 1;
  private final int status;

  /// The header `Allow`, or empty.
  private final String allowed;

  /// @param status of HTTP, 400 or above
  public RequestRefused(int status, String sentence) {
    this(status, sentence, "");
  }

  private RequestRefused(int status, String sentence, String allowed) {
    super(sentence);
    this.status = status;
    this.allowed = allowed;
  }

  /// Refuses a request's method with 405.
  ///
  /// @param methods those that the path takes
  public static RequestRefused methodNotAllowed(String path, Collection<String> methods) {
    String allowed = String.join(", ", methods);
    String sentence = path + " takes " + allowed.replaceFirst(", (\\w+)$", " and $1") + " only";
    return new RequestRefused(405, sentence, allowed);
  }

  final String allowed() {
    return allowed;
  }

  public final int status() {
    return status;
  }

  public final String sentence() {
    return String.valueOf(getMessage());
  }
}
