package dev.dcore.kernel.etcd;

/// A request of etcd's API failed. The client gets [#code] and [#text]. It has no stack trace,
/// because it is an expected answer.
public final class EtcdFailed extends Exception {
  private static final long serialVersionUID = 1;

  private final EtcdError error;
  private final EtcdError.Code code;

  public EtcdFailed(EtcdError error) {
    this(error, error.code(), error.text());
  }

  /// @param text replaces the error's own text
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
