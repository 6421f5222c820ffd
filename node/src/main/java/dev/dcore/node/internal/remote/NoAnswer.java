package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import java.io.IOException;

/// Thrown when an agent is unreachable or does not respond. The error code says whether the call
/// may have taken effect.
public final class NoAnswer extends IOException implements Coded {
  private static final long serialVersionUID = 1;
  private final ErrorCode code;

  NoAnswer(AdminClient agent, IOException cause) {
    super("the agent " + agent.name() + " does not answer: " + cause.getMessage(), cause);
    this.code = cause instanceof Coded coded ? coded.code() : ErrorCode.UNAVAILABLE;
  }

  /// Reports that no agent could be discovered.
  NoAnswer(IOException discoveryFailure) {
    super(discoveryFailure.getMessage(), discoveryFailure);
    this.code = ErrorCode.UNAVAILABLE;
  }

  @Override
  public ErrorCode code() {
    return code;
  }
}
