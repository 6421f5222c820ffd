package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.HandleCall;
import dev.dcore.sim.threads.HandleCall.Role;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the user's calls on dcore into spans, and knows who holds which lock.
final class HandleSpans {
  private final Spans spans;
  private final Callers callers;
  private final Consumer<Runnable> outside;

  /// The calls, attempts and grants that have not ended, each with its call.
  private final Map<Span, Call> open = new TreeMap<>();

  /// The grants of exclusive locks that have not been released, also by a process that has stopped.
  private final Map<String, Span> holders = new TreeMap<>();

  /// The call at which the next fault is aimed.
  private @Nullable Span target;

  /// @param outside runs work outside the simulation
  HandleSpans(Spans spans, Callers callers, Consumer<Runnable> outside) {
    this.spans = spans;
    this.callers = callers;
    this.outside = outside;
  }

  HandleCall.@Nullable Outcome onCall(HandleCall call) {
    if (call.role() != Role.CONFLICT) {
      // An attempt has shown its job's body already.
      Span context = callers.contextOf(callers.thread());
      boolean isKnown = context != null && context.root().kind() == Kind.ATTEMPT;
      return isKnown && call.name().equals("body") ? null : new Call(call);
    }
    Call transaction = transactionOfThread();
    if (transaction != null) {
      transaction.end("it conflicts, and runs again", true, true);
      transaction.begin();
    }
    return null;
  }

  private @Nullable Call transactionOfThread() {
    Span context = callers.contextOf(callers.thread());
    return context != null && context.kind() == Kind.TRANSACTION ? open.get(context) : null;
  }

  void onFault(Span fault) {
    fault.linkTo(target);
    target = null;
  }

  void onStopped(String machine) {
    for (Span each : List.copyOf(open.keySet())) {
      if (each.lane().machine().equals(machine)) {
        each.finish("its process stops", List.of(), true);
        open.remove(each);
      }
    }
  }

  /// Returns the innermost call for which a thread may be waiting.
  @Nullable Span awaitedBy(int thread) {
    return open.keySet().stream()
        .filter(each -> each.lane().number() == thread)
        .filter(each -> each.kind() == Kind.READ || each.kind() == Kind.WRITE)
        .reduce((_, later) -> later)
        .orElse(null);
  }

  private final class Call implements HandleCall.Outcome {
    private final Role role;
    private final Caller caller;
    private final String handle;
    private final boolean isExclusive;
    private final String text;
    private final @Nullable String key;
    private final List<String> arguments = new ArrayList<>();
    private final List<Span> buffered = new ArrayList<>();
    private Span span;

    Call(HandleCall call) {
      role = call.role();
      caller = role == Role.ATTEMPT ? callers.at(null).within(null) : callers.current();
      handle = Values.nameOf(call.handle()).orElse("");
      isExclusive =
          role == Role.ACQUIRE && Objects.equals(true, Values.ask(call.handle(), "isExclusive"));
      if (role == Role.ATTEMPT) {
        Object job = Objects.requireNonNull(call.arguments().get(1));
        arguments.add(Values.of(Values.ask(job, "body")).replaceFirst("^\"(.*)\"$", "$1"));
        Object number = Values.ask(Objects.requireNonNull(Values.ask(job, "receipt")), "job");
        key = "job " + number + " of " + handle;
        text = "attempt " + Values.ask(job, "attempt") + " at " + key + ": " + arguments.getFirst();
      } else {
        call.arguments().stream().filter(Call::isData).map(Values::of).forEach(arguments::add);
        key = handle.isEmpty() && !arguments.isEmpty() ? arguments.getFirst() : null;
        text =
            role == Role.TRANSACTION
                ? "the transaction"
                : "%s(%s)%s"
                    .formatted(
                        call.name(),
                        String.join(", ", arguments),
                        handle.isEmpty() ? "" : " on " + handle);
      }
      span = begin();
    }

    /// Leaves out callbacks, and the transaction that a call belongs to.
    private static boolean isData(@Nullable Object argument) {
      return argument == null
          || !(argument.getClass().isHidden()
              || (OwnFrames.isOfProduct(argument.getClass().getName())
                  && !argument.getClass().isRecord()));
    }

    Span begin() {
      Kind kind =
          switch (role) {
            case READ, LOCAL_READ, ACQUIRE, RELEASE -> Kind.READ;
            case WRITE, BUFFERED_WRITE -> Kind.WRITE;
            case TRANSACTION, CONFLICT -> Kind.TRANSACTION;
            case ATTEMPT -> Kind.ATTEMPT;
          };
      span = spans.start(kind, caller, text);
      span.describe(text, arguments);
      if (key != null) {
        span.concern(key);
      }
      open.put(span, this);
      switch (role) {
        case TRANSACTION, CONFLICT -> {
          buffered.clear();
          callers.enter(span);
        }
        case ATTEMPT -> callers.enter(span);
        case BUFFERED_WRITE -> {
          Call transaction = transactionOfThread();
          if (transaction != null) {
            transaction.buffered.add(span);
          }
        }
        case ACQUIRE -> span.linkTo(holders.get(handle));
        case RELEASE -> release();
        case READ, LOCAL_READ, WRITE -> {}
      }
      return span;
    }

    @Override
    public void onReturn(@Nullable Object result) {
      outside.accept(
          () -> {
            if (result instanceof CompletableFuture<?> future) {
              var _ = future.whenComplete(this::onComplete);
              return;
            }
            if (role == Role.ACQUIRE && !Objects.equals(false, result)) {
              hold();
            }
            String value = result == null ? "" : Values.of(result);
            end(
                switch (role) {
                  case TRANSACTION -> "committed" + (value.isEmpty() ? "" : ", returning " + value);
                  case ATTEMPT -> "done";
                  case ACQUIRE ->
                      result == null || result instanceof Boolean
                          ? value
                          : "token " + Values.ask(result, "fencingToken");
                  default -> value;
                },
                false,
                false);
          });
    }

    @Override
    public void onAimedAt() {
      target = span;
    }

    private void onComplete(@Nullable Object result, @Nullable Throwable thrown) {
      if (thrown == null) {
        onReturn(result);
      } else {
        onThrow(
            thrown instanceof CompletionException
                ? Stacks.causes(thrown).limit(2).toList().getLast()
                : thrown);
      }
    }

    @Override
    public void onThrow(Throwable thrown) {
      outside.accept(
          () -> {
            // The message of the program's own exception could do anything.
            String type = thrown.getClass().getName();
            boolean isKnown = !Stacks.isUsers(type);
            Object indeterminate = isKnown ? Values.ask(thrown, "indeterminate") : null;
            boolean isAborted =
                role == Role.TRANSACTION && !(thrown instanceof InterruptedException);
            String words =
                isKnown ? Exceptions.headline(thrown) : thrown.getClass().getSimpleName();
            end(
                "fails with " + words,
                true,
                indeterminate == null ? isAborted : indeterminate.equals(false));
          });
    }

    /// @param hasNoEffect whether its writes are certain to be discarded
    void end(String result, boolean failed, boolean hasNoEffect) {
      boolean hasValue = !failed && role != Role.ACQUIRE && !result.isEmpty();
      span.finish(result, hasValue ? List.of(result) : List.of(), failed);
      open.remove(span);
      if (hasNoEffect) {
        span.discard();
        buffered.forEach(Span::discard);
      }
      if (role == Role.TRANSACTION || role == Role.ATTEMPT) {
        callers.enter(caller.context());
      }
    }

    private void hold() {
      Span previous = holders.get(handle);
      if (isExclusive
          && !(previous != null && previous.isOpen() && previous.lane().equals(caller.lane()))) {
        Span grant = spans.start(Kind.GRANT, caller, handle);
        grant.linkTo(previous != null && previous.isOpen() ? previous : null);
        holders.put(handle, grant);
        open.values().stream()
            .filter(
                each ->
                    each.role == Role.ACQUIRE
                        && each.span.isOpen()
                        && each.handle.equals(handle)
                        && !each.equals(this))
            .forEach(waiter -> waiter.span.linkTo(grant));
        open.put(grant, this);
      }
    }

    /// Ends the thread's own grant, or else the oldest of its machine.
    private void release() {
      open.keySet().stream()
          .filter(each -> each.kind() == Kind.GRANT && each.text().equals(handle))
          .filter(each -> each.lane().machine().equals(caller.lane().machine()))
          .min(Comparator.comparing(each -> !each.lane().equals(caller.lane())))
          .ifPresent(
              grant -> {
                grant.finishAt(caller.line());
                open.remove(grant);
                holders.remove(handle, grant);
              });
    }
  }
}
