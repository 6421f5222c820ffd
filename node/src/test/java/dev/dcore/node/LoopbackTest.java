package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.SelfSigned;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.testing.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Who can join a node that runs on loopback with default options.
@Tag("real-time")
class LoopbackTest {
  @TempDir private Path directory;

  private NodeBuilder node(String name) {
    return Node.builder().name(name).dataDirectory(directory.resolve(name));
  }

  private Path foreignCredentials() throws Exception {
    Path theirs = Files.createDirectory(directory.resolve("theirs"));
    String pem = SelfSigned.generate("loopback");
    for (String file : List.of("node.pem", "node-key.pem", "authority.pem")) {
      Files.writeString(theirs.resolve(file), pem);
    }
    return theirs;
  }

  @Test
  void aCallSaysThatItsNodeLacksACertificate() throws Exception {
    try (Node seed = node("seed").credentials(foreignCredentials()).start().awaitUp(PATIENCE);
        Node keyed = node("keyed").seeds(seed.address().toString()).start()) {
      var _ = Awaited.value(keyed::phaseDetail, text -> text.contains("loopback key"));
      CrdtCounter visits = keyed.crdts().within(Duration.ofMillis(100)).counter("visits");

      String error = String.valueOf(assertThrows(DcoreException.class, visits::get).getMessage());
      assertTrue(error.contains("run it as the cluster's user"), error);
    }
  }

  @Test
  void aNodeThatStartedBeforeItsClusterFailsAndJoinsAtItsNextStart() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    Path authority = directory.resolve("ca");
    Credentials.makeAuthority(authority, "dcore");
    try (Node early = node("early").seeds(address).start()) {
      Configuration settings = early.configuration();
      var reader = new FutureTask<>(() -> settings.setting("limit", Integer.class, 1).get());
      Lock lock = early.locks().lock("a");
      var contender = new FutureTask<>(() -> lock.acquire(Duration.ofDays(1)));
      List.of(reader, contender).forEach(Thread::startVirtualThread);

      try (Node seed = node("seed").bind(address).expect(1).authorityDirectory(authority).start()) {
        String error = failureOf(reader);
        assertTrue(error.contains("no certificate: start it again"), error);
        var _ = failureOf(contender);
        early.halt();

        try (Node again = node("early").seeds(seed.address().toString()).start()) {
          assertEquals(2, again.awaitUp(PATIENCE).members().size());
        }
      }
    }
  }

  @Test
  void aNodeWithoutTheUsersKeyStaysOut() throws Exception {
    Path theirs = foreignCredentials();
    try (Node mine = node("mine").start().awaitUp(PATIENCE)) {
      String seed = mine.address().toString();

      assertRefused(node("plain").seeds(seed).insecure(true), "only encrypted streams");
      assertRefused(node("other").seeds(seed).credentials(theirs), "trusted authority");

      assertEquals(1, mine.members().size());
    }
  }

  /// Over WebSockets, even nodes of one process use TLS.
  @ParameterizedTest
  @EnumSource(names = {"TCP", "WEBSOCKET"})
  void aNodeOfTheSameUserJoins(TransportKind transport) throws Exception {
    try (Node first = node("a").transport(transport).start();
        Node second = node("b").transport(transport).seeds(first.address().toString()).start()) {
      assertEquals(2, second.awaitUp(PATIENCE).members().size());
    }
  }

  @Test
  void aNodeDoesNotFallBackToPlaintext() throws Exception {
    try (Node plain = node("plain").insecure(true).start().awaitUp(PATIENCE)) {
      assertRefused(node("mine").seeds(plain.address().toString()), "--insecure");
    }
  }

  @Test
  void eachLevelOfProtectionJoinsTheOneBefore() throws Exception {
    try (Node plain = node("plain").insecure(true).start();
        Node prepared = joined(plain, Protection.PREPARED)) {
      plain.halt();
      try (Node sending = joined(prepared, Protection.SENDING)) {
        prepared.halt();
        joined(sending, Protection.COMPLETE).halt();
        sending.halt();
      }
    }
  }

  private Node joined(Node seed, Protection level) throws Exception {
    NodeBuilder builder = node(level.name()).protection(level).seeds(seed.address().toString());
    return builder.start().awaitUp(PATIENCE);
  }

  private static String failureOf(FutureTask<?> call) {
    Executable wait = () -> call.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    return assertThrows(ExecutionException.class, wait).getMessage();
  }

  private static void assertRefused(NodeBuilder builder, String reason) throws Exception {
    try (Node node = builder.start()) {
      String detail = Awaited.value(node::phaseDetail, text -> text.contains(reason));
      assertTrue(detail.contains(reason), detail);
      assertEquals(1, node.members().size());
    }
  }
}
