package dev.dcore.testbed.browser;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Headless Chromium, driven through the DevTools protocol. It can reach only this machine.
public final class Browser implements AutoCloseable {
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// A script that collects a page's errors in `window.failures`.
  private static final String ERROR_COLLECTOR =
      """
      window.failures = [];
      const fail = event => failures.push(String(event.message ?? event.reason?.stack
          ?? event.violatedDirective));
      addEventListener('error', fail);
      addEventListener('unhandledrejection', fail);
      addEventListener('securitypolicyviolation', fail);
      """;

  private final Process process;
  private final WebSocket socket;
  private final AtomicInteger lastCallId = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonObject>> calls = new ConcurrentHashMap<>();

  private Browser(Process process, URI address) {
    this.process = process;
    this.socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(address, new ResponseListener())
            .join();
  }

  /// Starts Chromium, and connects to it.
  ///
  /// @param directory where Chromium keeps its profile
  public static Browser start(Path directory) throws IOException, InterruptedException {
    return start(directory, "127.0.0.1", List.of());
  }

  /// Starts Chromium in the calling thread's network namespace.
  ///
  /// @param host the only host that it can reach; may end with `*`
  /// @param options further options for Chromium
  public static Browser start(Path directory, String host, List<String> options)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "chromium",
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-lcd-text",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE " + host,
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory));
    command.addAll(options);
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("chromium.log").toFile())
            .start();
    Path port = directory.resolve("DevToolsActivePort");
    long end = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
    while (!Files.exists(port) || Files.readAllLines(port).size() < 2) {
      if (System.nanoTime() > end || !process.isAlive()) {
        process.destroyForcibly();
        throw new IOException("chromium did not start: see chromium.log");
      }
      Thread.sleep(PAUSE);
    }
    List<String> lines = Files.readAllLines(port);
    return new Browser(process, URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)));
  }

  private final class ResponseListener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        String whole = text.toString();
        text.setLength(0);
        try {
          JsonObject answer = JsonObject.parse(whole);
          CompletableFuture<JsonObject> call =
              answer.get("id") instanceof Number number ? calls.remove(number.intValue()) : null;
          if (call != null) {
            call.complete(answer);
          }
        } catch (IOException e) {
          throw new IllegalStateException(whole, e);
        }
      }
      from.request(1);
      return null;
    }
  }

  private JsonObject call(@Nullable String session, String method, JsonObject parameters)
      throws IOException {
    int number = lastCallId.incrementAndGet();
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    calls.put(number, answer);
    JsonObject call =
        new JsonObject().with("id", number).with("method", method).with("params", parameters);
    if (session != null) {
      call.put("sessionId", session);
    }
    socket.sendText(JSON.std.asString(call), true).join();
    JsonObject response = answer.orTimeout(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    if (response.containsKey("error")) {
      throw new IOException(method + " failed: " + response);
    }
    return response.object("result");
  }

  /// Opens an address in a tab of this size.
  public Tab open(String address, int width, int height) throws IOException {
    return open(address, width, height, 1);
  }

  /// Opens an address in a tab of this size and pixel density.
  ///
  /// @param scale the device pixel ratio
  public Tab open(String address, int width, int height, int scale) throws IOException {
    String target =
        call(null, "Target.createTarget", new JsonObject().with("url", "about:blank"))
            .exact("targetId");
    String session =
        call(
                null,
                "Target.attachToTarget",
                new JsonObject().with("targetId", target).with("flatten", true))
            .exact("sessionId");
    Tab tab = new Tab(target, session);
    tab.call(
        "Emulation.setDeviceMetricsOverride",
        new JsonObject()
            .with("width", width)
            .with("height", height)
            .with("deviceScaleFactor", scale)
            .with("mobile", width < 500));
    tab.call("Page.enable", new JsonObject());
    tab.call(
        "Page.addScriptToEvaluateOnNewDocument", new JsonObject().with("source", ERROR_COLLECTOR));
    tab.call("Page.navigate", new JsonObject().with("url", address));
    return tab;
  }

  /// An open page.
  public final class Tab implements AutoCloseable {
    private final String target;
    private final String session;

    private Tab(String target, String session) {
      this.target = target;
      this.session = session;
    }

    JsonObject call(String method, JsonObject parameters) throws IOException {
      return Browser.this.call(session, method, parameters);
    }

    /// Evaluates a JavaScript expression, and awaits the result if it is a promise.
    public @Nullable Object value(String expression) throws IOException {
      JsonObject answer =
          call(
              "Runtime.evaluate",
              new JsonObject()
                  .with("expression", expression)
                  .with("awaitPromise", true)
                  .with("returnByValue", true));
      if (answer.containsKey("exceptionDetails")) {
        throw new IOException(expression + " failed: " + answer.get("exceptionDetails"));
      }
      return answer.object("result").get("value");
    }

    /// Waits until an expression is true. Its errors are ignored, since the page may still be
    /// loading.
    public void await(String expression) throws IOException, InterruptedException {
      long end = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
      while (!isTrue(expression)) {
        if (System.nanoTime() > end) {
          throw new IOException(
              expression
                  + " did not become true; the page shows: "
                  + value("document.body.innerText"));
        }
        Thread.sleep(PAUSE);
      }
    }

    private boolean isTrue(String expression) {
      try {
        return Boolean.TRUE.equals(value("Boolean(" + expression + ")"));
      } catch (IOException _) {
        return false;
      }
    }

    /// Makes this the visible tab. A hidden page is not drawn.
    public void show() throws IOException {
      call("Page.bringToFront", new JsonObject());
    }

    /// Switches the page to the dark or the light color scheme.
    public void dark(boolean on) throws IOException {
      JsonObject scheme =
          new JsonObject()
              .with("name", "prefers-color-scheme")
              .with("value", on ? "dark" : "light");
      call("Emulation.setEmulatedMedia", new JsonObject().with("features", List.of(scheme)));
    }

    /// The visible part of the page, as a PNG file.
    public byte[] screenshot() throws IOException {
      JsonObject answer = call("Page.captureScreenshot", new JsonObject().with("format", "png"));
      return Base64.getDecoder().decode(answer.exact("data"));
    }

    /// Closes the tab, which frees its connections: a browser opens only six to one server.
    @Override
    public void close() throws IOException {
      Browser.this.call(null, "Target.closeTarget", new JsonObject().with("targetId", target));
    }
  }

  @Override
  public void close() throws IOException {
    try {
      call(null, "Browser.close", new JsonObject());
      if (!process.waitFor(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
