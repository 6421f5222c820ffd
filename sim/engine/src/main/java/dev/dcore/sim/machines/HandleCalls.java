package dev.dcore.sim.machines;

import dev.dcore.sim.aim.AimedFaults;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.HandleCall;
import dev.dcore.sim.threads.HandleCall.Outcome;
import dev.dcore.sim.threads.HandleCall.Role;
import dev.dcore.sim.threads.ThreadObserver;
import dev.dcore.sim.threads.Where;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The hooks around each call of dcore's handles. They pass the user's own calls on to the run's
/// observer and, in a simulated process, to the aimed faults.
@SuppressWarnings("exports") // Only rewritten classes call the hooks.
public final class HandleCalls {
  /// A call that has not returned.
  private static final class Open {
    @Nullable Outcome observer;
    AimedFaults.@Nullable Call target;
  }

  /// The calls of each thread that is in one, innermost last.
  private final Map<Integer, Deque<Open>> open = new TreeMap<>();

  private HandleCalls() {}

  public static void handleCalled(
      Carrier carrier, String role, String method, Object handle, @Nullable Object[] arguments) {
    if (carrier.where() != Where.THREAD) {
      return;
    }
    Incarnation caller = (Incarnation) carrier.home();
    Open entry = new Open();
    of(carrier).open.computeIfAbsent(threadOf(carrier), _ -> new ArrayDeque<>()).add(entry);
    AimedFaults aimed = caller.world.programFaults().aimed();
    boolean isAimedAt = caller.machine instanceof ProcessMachine && aimed.areActive();
    if (!isAimedAt && ThreadObserver.current().equals(ThreadObserver.NONE)) {
      return;
    }
    HandleCall call = new HandleCall(Role.valueOf(role), method, handle, Arrays.asList(arguments));
    if (!isUsers(call)) {
      return;
    }
    entry.observer = ThreadObserver.current().onHandleCall(call);
    if (isAimedAt) {
      entry.target =
          aimed.beforeCall(Objects.requireNonNull(caller.machine).process, call, entry.observer);
    }
  }

  /// dcore also calls its own handles, and a test may call a fake or a mock of one.
  private static boolean isUsers(HandleCall call) {
    String type = call.handle().getClass().getName();
    return OwnFrames.isOfProduct(type)
        && !type.contains("$")
        && (call.role() == Role.ATTEMPT || call.role() == Role.CONFLICT || OwnFrames.callsHandle());
  }

  /// Returns what the caller gets, or throws what a fault gives it instead.
  public static @Nullable Object handleReturned(Carrier carrier, @Nullable Object result)
      throws Exception {
    if (carrier.where() != Where.THREAD) {
      return result;
    }
    Open call = Objects.requireNonNull(of(carrier).open.get(threadOf(carrier))).getLast();
    Object answer =
        call.target != null && result instanceof CompletableFuture<?> future
            ? call.target.afterStart(future)
            : result;
    if (call.observer != null) {
      call.observer.onReturn(answer);
    }
    if (call.target != null && !(result instanceof CompletableFuture)) {
      call.target.afterReturn();
    }
    var _ = of(carrier).leave(carrier);
    return answer;
  }

  public static void handleThrew(Carrier carrier, Throwable thrown) {
    Outcome observer = carrier.where() == Where.THREAD ? of(carrier).leave(carrier).observer : null;
    if (observer != null) {
      observer.onThrow(thrown);
    }
  }

  private Open leave(Carrier carrier) {
    Deque<Open> calls = Objects.requireNonNull(open.get(threadOf(carrier)));
    if (calls.size() == 1) {
      open.remove(threadOf(carrier));
    }
    return calls.removeLast();
  }

  private static HandleCalls of(Carrier carrier) {
    return ((Incarnation) carrier.home()).world.shared(HandleCalls.class, HandleCalls::new);
  }

  private static int threadOf(Carrier carrier) {
    return Objects.requireNonNull(carrier.running()).number();
  }
}
