package dev.dcore.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// Gives one thread, and the threads that it starts, their own `System.in`, `System.out` and
/// `System.err`. All other threads keep the JVM's streams, so tests can run concurrently.
public final class StandardStreams implements AutoCloseable {
  private static final InheritableThreadLocal<StandardStreams> CURRENT =
      new InheritableThreadLocal<>();

  private final StandardStreams outer = CURRENT.get();
  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private volatile boolean closed;

  private StandardStreams(InputStream in, OutputStream out, OutputStream err) {
    this.in = in;
    this.out = new PrintStream(out, true, StandardCharsets.UTF_8);
    this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
  }

  /// Redirects the calling thread's streams until that thread closes the result.
  public static synchronized StandardStreams redirect(
      InputStream in, OutputStream out, OutputStream err) {
    if (!(System.in instanceof RoutedInput)) {
      System.setIn(new RoutedInput(System.in));
    }
    if (!(System.out instanceof RoutedOutput)) {
      System.setOut(new RoutedOutput(new Route<>(streams -> streams.out, System.out)));
    }
    if (!(System.err instanceof RoutedOutput)) {
      System.setErr(new RoutedOutput(new Route<>(streams -> streams.err, System.err)));
    }
    StandardStreams streams = new StandardStreams(in, out, err);
    CURRENT.set(streams);
    return streams;
  }

  /// Threads that outlive the redirection, such as pool threads, revert to the JVM's streams.
  @Override
  public void close() {
    closed = true;
    CURRENT.set(outer);
  }

  private record Route<T>(Function<StandardStreams, T> own, T shared) {
    T stream() {
      StandardStreams streams = CURRENT.get();
      return streams == null || streams.closed ? shared : own.apply(streams);
    }
  }

  private static final class RoutedInput extends InputStream {
    private final Route<InputStream> route;

    RoutedInput(InputStream shared) {
      route = new Route<>(streams -> streams.in, shared);
    }

    @Override
    public int read() throws IOException {
      return route.stream().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return route.stream().read(bytes, offset, length);
    }

    @Override
    public int available() throws IOException {
      return route.stream().available();
    }
  }

  /// Overriding the two `write` methods would catch all output of a [PrintStream]. Text is routed
  /// earlier, though, because the simulator captures any text that `System.out` itself encodes.
  private static final class RoutedOutput extends PrintStream {
    private final Route<PrintStream> route;

    RoutedOutput(Route<PrintStream> route) {
      super(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
      this.route = route;
    }

    @Override
    public void print(String text) {
      route.stream().print(text);
    }

    @Override
    public void println(String line) {
      route.stream().println(line);
    }

    @Override
    public void println(Object line) {
      route.stream().println(line);
    }

    @Override
    public void println() {
      route.stream().println();
    }

    @Override
    public void write(int b) {
      route.stream().write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      route.stream().write(bytes, offset, length);
    }

    @Override
    public void flush() {
      route.stream().flush();
    }

    @Override
    public boolean checkError() {
      return route.stream().checkError();
    }

    /// Only flushes, because other threads still use this stream.
    @Override
    public void close() {
      flush();
    }
  }
}
