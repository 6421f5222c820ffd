package dev.dcore.node.internal.endpoints;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Calls the endpoints of one agent.
record AgentCaller(AdminClient agent) implements Caller {
  @Override
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request) throws IOException {
    String target = endpoint.target(request);
    return read(
        endpoint,
        endpoint.form == Endpoint.Form.LIST
            ? agent.list(target)
            : agent.send(endpoint.method(), target, endpoint.body(request)));
  }

  @Override
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request, CompletableFuture<?> cancelled)
      throws IOException {
    return read(endpoint, agent.postUntil(cancelled, endpoint.target(request)));
  }

  private static <A> A read(Endpoint<?, A> endpoint, Object answer) throws IOException {
    try {
      return endpoint.read(answer);
    } catch (IOException e) {
      throw endpoint.method().equals("GET") ? e : new Unreadable(e);
    }
  }

  /// The response to a write cannot be parsed. The write may have taken effect, so it must not be
  /// retried.
  private static final class Unreadable extends IOException implements Coded {
    private static final long serialVersionUID = 1;

    Unreadable(IOException cause) {
      super(cause.getMessage(), cause);
    }

    @Override
    public ErrorCode code() {
      return ErrorCode.INDETERMINATE;
    }
  }

  @Override
  public <Q, E> Events<E> stream(Endpoint<Q, Events<E>> endpoint, Q request) throws IOException {
    AdminClient.Events lines = agent.stream(endpoint.target(request));
    return new Events<>() {
      @Override
      public @Nullable E next(long deadlineNanos) throws IOException {
        String line = lines.next(deadlineNanos);
        return line == null ? null : Endpoint.parseEvent(endpoint, line);
      }

      @Override
      public void close() {
        lines.close();
      }
    };
  }

  @Override
  public <Q> void copy(Endpoint<Q, Media> endpoint, Q request, OutputStream to) throws IOException {
    agent.copy(endpoint.target(request), to);
  }
}
