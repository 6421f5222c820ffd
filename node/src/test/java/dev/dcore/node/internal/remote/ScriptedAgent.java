package dev.dcore.node.internal.remote;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.BodyParts;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.remote.CallFrames.Numbered;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// A fake agent that lets the test see each call and decide when and how it completes.
final class ScriptedAgent implements RequestHandler, AutoCloseable {
  /// Handlers by path. Any other path returns 404.
  final Map<String, Routes.Handler> routes = new ConcurrentHashMap<>();

  final BlockingQueue<Numbered> calls = new LinkedBlockingQueue<>();
  final AtomicInteger streams = new AtomicInteger();

  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final HttpPort port;
  private boolean closed;

  ScriptedAgent() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    routes.put(RemoteApi.CALLS.path(), this::stream);
    routes.put(
        ProofApi.PATH,
        request -> {
          String proof =
              ProofApi.tokenProof(
                  Tokens.hash("token"),
                  ProofApi.connection(request.source(), request.server()),
                  request.text("challenge"));
          return Routes.json(new JsonObject().with("proof", proof));
        });
    port = HttpPort.take("scripted", any, HttpLimits.DEFAULT);
    port.serve(this);
  }

  AdminClient client() {
    InetSocketAddress at = port.address();
    return new AdminClient("scripted", new Address(at.getHostString(), at.getPort()), "token");
  }

  void reply(Reply reply) {
    replies.add(reply);
  }

  /// Answers a call with its own body.
  void echo(Numbered call) {
    reply(new Reply(call.id(), null, call.call().body()));
  }

  @Override
  public Answer answer(Request request) throws RequestRefused, IOException, InterruptedException {
    Routes.Handler route = routes.get(request.path());
    if (route == null) {
      throw new RequestRefused(404, "there is no such route");
    }
    return route.answer(request);
  }

  @Override
  public Answer refusal(int status, String sentence) {
    return Routes.json(status, new JsonObject().with("error", sentence));
  }

  private Answer stream(Request request) {
    streams.incrementAndGet();
    BodyParts body = request.bodyParts();
    Thread.startVirtualThread(() -> read(CallFrames.joined(() -> take(body))));
    return Answer.events(
        "application/octet-stream",
        out -> {
          for (int id = 0; id != CallFrames.END; ) {
            out.flush();
            Reply next = replies.take();
            out.write(CallFrames.encode(next));
            id = next.id();
          }
        });
  }

  private static byte[] take(BodyParts body) throws IOException {
    try {
      return body.take();
    } catch (InterruptedException _) {
      throw new InterruptedIOException();
    }
  }

  private void read(DataInputStream in) {
    try {
      while (true) {
        calls.add(CallFrames.call(in, CallFrames.callLength(in)));
      }
    } catch (IOException _) {
      streams.decrementAndGet();
    }
  }

  /// Simulates a crash.
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      port.close();
    }
  }
}
