package dev.dcore.node.internal.base;

/// Advice for operators that appears in both error messages and alerts.
public final class Remedies {
  /// What to do when no live member holds the CA key.
  public static final String NO_ISSUER =
      "start an agent with the saved CA as `--authority-dir`, or, if the key is lost, run `dcore"
          + " certs replace-authority`";

  /// What to do when the CA's certificate expires.
  public static final String NEW_AUTHORITY =
      "replace the CA with `dcore certs replace-authority`, or renew it if you run your own CA";

  private Remedies() {}
}
