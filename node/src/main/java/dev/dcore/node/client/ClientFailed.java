package dev.dcore.node.client;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// No agent did what was asked; the message says why in one sentence.
public final class ClientFailed extends IOException {
  private static final long serialVersionUID = 1;
  private final boolean indeterminate;

  ClientFailed(String sentence, boolean indeterminate, @Nullable Throwable cause) {
    super(sentence, cause);
    this.indeterminate = indeterminate;
  }

  /// Whether it may have been done all the same. Else it was not, and never will be.
  public boolean indeterminate() {
    return indeterminate;
  }
}
