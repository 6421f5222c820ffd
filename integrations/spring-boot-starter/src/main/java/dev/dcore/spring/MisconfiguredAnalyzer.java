package dev.dcore.spring;

import dev.dcore.node.internal.assembly.options.Misconfigured;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.util.StringUtils;

/// Makes Spring Boot print the problem and its remedy instead of a stack trace.
final class MisconfiguredAnalyzer extends AbstractFailureAnalyzer<Misconfigured> {
  @Override
  protected FailureAnalysis analyze(Throwable root, Misconfigured cause) {
    return new FailureAnalysis(
        cause.problem() + ".", StringUtils.capitalize(cause.remedy()) + ".", cause);
  }
}
