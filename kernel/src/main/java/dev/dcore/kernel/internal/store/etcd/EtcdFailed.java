package dev.dcore.kernel.internal.store.etcd;

/// Signals that a request to the etcd API failed. The client receives [#code] and [#text]. The
/// exception has no stack trace, because such failures are ordinary responses.
public final class EtcdFailed extends Exception {
  private static final long serialVersionUID = 1;

  private final EtcdError error;
  private final EtcdError.Code code;

  public EtcdFailed(EtcdError error) {
    this(error, error.code(), error.text());
  }

  /// Creates a failure with a custom code and message.
  ///
  /// @param text the message to send instead of the error's standard text
  public EtcdFailed(EtcdError error, EtcdError.Code code, String text) {
    super(text, null, false, false);
    this.error = error;
    this.code = code;
  }

  public EtcdError error() {
    return error;
  }

  public EtcdError.Code code() {
    return code;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
