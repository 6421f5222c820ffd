package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import java.security.CodeSource;
import java.util.List;

/// Finds the user's own code on a stack, as opposed to libraries, generated classes and dcore; see
/// [ClassPath#isOwn]. Calling it does not change a run.
public final class OwnFrames {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private static final ClassValue<Boolean> IS_OWN =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          if (!Stacks.isUsers(type.getName())) {
            return false;
          } else if (type.getClassLoader() instanceof ClassPath.Source source) {
            return source.classPath().isOwn(type.getName());
          }
          String location = locationOf(type);
          return location.startsWith("file:")
              && location.endsWith("/")
              && !location.equals(locationOf(OwnFrames.class));
        }
      };

  private OwnFrames() {}

  /// Returns the calling thread's own frames, from the innermost. An event loop often has none.
  public static List<StackTraceElement> innermost(int countMax) {
    return Carrier.outside(
        () ->
            STACK.walk(
                frames ->
                    frames
                        .filter(frame -> IS_OWN.get(frame.getDeclaringClass()))
                        .limit(countMax)
                        .map(StackWalker.StackFrame::toStackTraceElement)
                        .toList()));
  }

  private static String locationOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return String.valueOf(source == null ? null : source.getLocation());
  }
}
