package dev.dcore.io.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fuzzes the enrolment requests of machines that have no certificate yet, and the replies. The
/// mutations are the same on every run.
class HostileEnrolmentTest {
  private static final int MUTATIONS = 20_000;
  private static final JoinToken TOKEN =
      new JoinToken("01234567", "0123456789abcdef".repeat(2), "ab".repeat(32));
  private static final Enrolment.Request REQUEST =
      new Enrolment.Request(
          TOKEN.id() + " " + TOKEN.secret(),
          "dcore",
          "n1",
          new NodeId(1, 2),
          Authority.newKeys().getPublic().getEncoded(),
          "localhost 127.0.0.1");

  @Test
  void anyRequestIsRefusedInOneSentenceUnlessItHasTheToken() throws Exception {
    Secrets secrets = kept();
    byte[] good = Enrolment.Request.CODEC.encode(REQUEST);
    assertEquals("", Enrolment.refusal(Enrolment.Request.CODEC.decode(good), secrets));
    Random random = new Random(1);
    for (int i = 0; i < MUTATIONS; i++) {
      try {
        Enrolment.Request request = Enrolment.Request.CODEC.decode(mutated(good, random));
        assertEquals(
            request.token().equals(REQUEST.token()), Enrolment.refusal(request, secrets).isEmpty());
      } catch (MalformedFrame _) {
        // This is the documented way to reject bad input.
      }
    }
  }

  /// Tokens of this size fit into a request.
  @Test
  void aVeryLongTokenIsRejectedNormally() {
    for (String secret : List.of("ab".repeat(500_000), "a".repeat(999_999), " ".repeat(999_999))) {
      Enrolment.Request request =
          new Enrolment.Request(
              TOKEN.id() + " " + secret, "dcore", "n1", new NodeId(1, 2), new byte[0], "");
      assertFalse(Enrolment.refusal(request, kept()).isEmpty());
    }
  }

  @Test
  void anyRequestWithTheTokenGetsACertificateOrAnError(@TempDir Path directory) throws Exception {
    Credentials.makeAuthority(directory, "dcore");
    byte[] good = Enrolment.Request.CODEC.encode(REQUEST);
    Random random = new Random(1);
    int issued = 0;
    for (int i = 0; i < 100; i++) {
      try {
        Enrolment.Request request = Enrolment.Request.CODEC.decode(mutated(good, random));
        issued += Enrolment.issue(directory, request, Secrets.NONE).chain().isEmpty() ? 0 : 1;
      } catch (MalformedFrame | IOException _) {
        // These are the documented ways to reject bad input.
      }
    }
    assertTrue(issued > 0, "some mutations change nothing that matters");
  }

  /// The holder of such a certificate could impersonate that member, or any member.
  @Test
  void noCertificateIsForAnotherMember(@TempDir Path directory) throws Exception {
    Credentials.makeAuthority(directory, "dcore");
    NodeId member = new NodeId(3, 4);
    List<Enrolment.Request> requests =
        List.of(
            request("n2/" + member + "#", REQUEST.id()),
            request("n2/" + member + "?", REQUEST.id()),
            request("n2%2F" + member + "%23", REQUEST.id()),
            request("", REQUEST.id()),
            request("n1", NodeId.NONE));
    for (Enrolment.Request request : requests) {
      assertThrows(
          IOException.class,
          () -> Enrolment.issue(directory, request, Secrets.NONE),
          request.name());
    }
    String chain = Enrolment.issue(directory, REQUEST, Secrets.NONE).chain();
    assertEquals(
        new Peer("dcore", "n1", REQUEST.id()), Peer.of(Pem.certificates(chain).getFirst()));
  }

  private static Enrolment.Request request(String name, NodeId id) {
    return new Enrolment.Request(REQUEST.token(), "dcore", name, id, REQUEST.key(), "");
  }

  @Test
  void anyReplyIsWrittenOrRefused(@TempDir Path directory) throws Exception {
    Credentials.makeAuthority(directory, "dcore");
    byte[] good = Enrolment.Reply.CODEC.encode(Enrolment.issue(directory, REQUEST, kept()));
    Random random = new Random(1);
    Path to = directory.resolve("to");
    var keys = Authority.newKeys();
    for (int i = 0; i < 100; i++) {
      try {
        Enrolment.accept(Enrolment.Reply.CODEC.decode(mutated(good, random)), keys, to);
      } catch (MalformedFrame | IOException _) {
        // These are the documented ways to reject bad input.
      }
    }
    assertTrue(Files.exists(to), "some mutations change nothing that matters");
  }

  @Test
  void tokensRoundTripAndOtherTextIsRejected() {
    String good = TOKEN.toString();
    assertEquals(TOKEN, JoinToken.parse(" " + good + "\n"));
    Random random = new Random(1);
    for (int i = 0; i < MUTATIONS; i++) {
      char[] letters = good.toCharArray();
      letters[random.nextInt(letters.length)] = (char) random.nextInt(300);
      String typed = new String(letters, 0, letters.length - random.nextInt(2));
      if (typed.matches("(?i)join-[0-9a-f]{8}-[0-9a-f]{32}-[0-9a-f]{64}")) {
        assertEquals(typed.toLowerCase(Locale.ROOT), JoinToken.parse(typed).toString());
      } else {
        assertThrows(IllegalArgumentException.class, () -> JoinToken.parse(typed), typed);
      }
    }
    for (String typed : List.of("", "join-", good + "0", good.substring(1), "-".repeat(100_000))) {
      assertThrows(IllegalArgumentException.class, () -> JoinToken.parse(typed));
    }
  }

  private static Secrets kept() {
    var entries = new TreeMap<String, byte[]>();
    String kept = TOKEN.kept(Instant.now().plus(1, ChronoUnit.DAYS));
    entries.put(JoinToken.ABOUT + TOKEN.id(), kept.getBytes(StandardCharsets.UTF_8));
    return Secrets.NONE.with(entries, NodeId.NONE);
  }

  private static byte[] mutated(byte[] good, Random random) {
    int cut = random.nextInt(10) == 0 ? random.nextInt(good.length) : good.length;
    byte[] bytes = Arrays.copyOf(good, cut);
    for (int i = random.nextInt(3); i >= 0 && cut > 0; i--) {
      bytes[random.nextInt(cut)] = (byte) random.nextInt();
    }
    return bytes;
  }
}
