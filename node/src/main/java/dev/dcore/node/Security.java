package dev.dcore.node;

import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Enrolment;
import dev.dcore.io.identity.JoinToken;
import dev.dcore.io.runtime.NodeLoop;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Keyring;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.secrets.Announced;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.secrets.Revocations;
import dev.dcore.kernel.secrets.SecretSharing;
import dev.dcore.kernel.secrets.Secrets;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.Scheduler;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keys and certificates of a protected cluster, as one of its nodes deals with them (see
/// [NodeBuilder#credentials]). Changes are known to all members within a moment. Thread-safe.
///
/// Each node has its certificate renewed after two thirds of its time.
public final class Security {
  private static final String SUBJECT = "certificate";
  private static final byte[] NONE = {};
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FILES_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LOOK_PERIOD = Duration.ofHours(1);

  /// Before an end that is this near, each look that renews nothing is a warning.
  private static final Duration WARNING = Duration.ofDays(30);

  /// Certificates of former members that stay listed, since each passing program leaves one. Of
  /// more, those that expire first are dropped.
  private static final int FORMER_MEMBERS_MAX = 1_000;

  private static final int STAMP_BYTES = 4;
  private static final int HEXADECIMAL = 16;
  private static final Duration SPREAD_PAUSE = Duration.ofMillis(50);
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  /// A key of the cluster's datagrams.
  ///
  /// @param used whether it is the one that encrypts
  /// @param holders members that have it
  /// @param missing members that lack it, or did not answer
  public record Key(int number, boolean used, List<String> holders, List<String> missing) {}

  /// A member's certificate.
  ///
  /// @param id of the member
  /// @param serial in hexadecimal digits
  /// @param issues whether the member has the authority's key, and signs certificates
  public record Certificate(
      String member, String id, String serial, Instant ends, boolean issues, boolean revoked) {}

  private final Node node;
  private final String cluster;
  private final Path directory;
  private final List<String> hosts;
  private final NodeLoop loop;
  private final AuthorityChange authorityChange;

  /// Held while a certificate is replaced, so that the files of two renewals do not mix.
  private final Object renewing = new Object();

  /// Whether it has asked for a certificate with its hosts.
  private boolean named;

  private volatile Protection protection;

  Security(Node node, Path directory, Protection protection, List<String> hosts, NodeLoop loop) {
    this.node = node;
    this.cluster = node.cluster().label();
    this.directory = directory;
    this.protection = protection;
    this.hosts = hosts;
    this.loop = loop;
    this.authorityChange = new AuthorityChange(node, this, directory);
  }

  void protect(Protection newer) {
    protection = newer;
  }

  Path directory() {
    return directory;
  }

  /// The server's end of a TLS connection, for a server of yours that shows the certificate which
  /// this node has now. Clients need none.
  public SSLEngine server() {
    return loop.server();
  }

  /// Answers a machine that has no certificate yet.
  CompletableFuture<byte[]> enrol(byte[] request) {
    return CompletableFuture.supplyAsync(
        () -> Enrolment.Reply.CODEC.encode(signed(request, null)), Scheduler.SYSTEM);
  }

  /// The node has started.
  void begin() {
    var _ =
        node.messages()
            .on(
                SUBJECT,
                byte[].class,
                (request, from) -> Enrolment.Reply.CODEC.encode(signed(request, from)));
    authorityChange.serve();
    Scheduler.SYSTEM.execute(this::look);
  }

  // -------------------------------------------------------------------------------------- keys

  /// All keys, and which members have them.
  public List<Key> keys() throws NodeFailed {
    List<SecretSharing.Holder> holders = ask(new SecretSharing.Compare());
    Secrets own = secrets();
    List<Key> keys = new ArrayList<>();
    for (int number : keyring(own).keys().keySet()) {
      List<String> with = new ArrayList<>();
      List<String> without = new ArrayList<>();
      for (SecretSharing.Holder holder : holders) {
        Secrets theirs = holder.secrets();
        boolean has =
            theirs != null
                && Arrays.equals(theirs.get(Secrets.key(number)), own.get(Secrets.key(number)));
        (has ? with : without).add(holder.member().name());
      }
      keys.add(new Key(number, number == keyring(own).used(), with, without));
    }
    return keys;
  }

  /// Gives all members another key, with which they understand each other from now on. Datagrams
  /// are encrypted with it after [#useKey].
  ///
  /// @return its number
  public int installKey() throws NodeFailed {
    Keyring keyring = keyring(secrets());
    int number = keyring.keys().isEmpty() ? 1 : keyring.keys().lastKey() + 1;
    for (int free = 1; number > Keyring.NUMBER_MAX && free <= Keyring.NUMBER_MAX; free++) {
      number = keyring.keys().containsKey(free) ? number : free;
    }
    if (number > Keyring.NUMBER_MAX) {
      throw new NodeFailed("the cluster has " + Keyring.NUMBER_MAX + " keys: remove some");
    }
    change(Map.of(Secrets.key(number), Credentials.newKey()));
    long deadline = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
    while (!key(number).missing().isEmpty() && System.nanoTime() < deadline) {
      pause();
    }
    return number;
  }

  /// Encrypts datagrams with this key from now on.
  ///
  /// @throws NodeFailed when a living member lacks it, which would understand nothing any more
  public void useKey(int number) throws NodeFailed {
    List<String> missing = key(number).missing();
    if (!missing.isEmpty()) {
      throw new NodeFailed(
          "these members lack key "
              + number
              + " or do not answer: "
              + String.join(", ", missing)
              + ": they get it as soon as they can be reached");
    }
    change(Map.of(Secrets.KEY, Bytes.utf8(String.valueOf(number))));
  }

  /// Forgets a key: what it encrypts is worth nothing any more.
  public void removeKey(int number) throws NodeFailed {
    if (key(number).used()) {
      throw new NodeFailed("key " + number + " is in use: use another one first");
    }
    change(Map.of(Secrets.key(number), new byte[0]));
  }

  private Key key(int number) throws NodeFailed {
    return keys().stream()
        .filter(key -> key.number() == number)
        .findFirst()
        .orElseThrow(() -> new NodeFailed("there is no key " + number));
  }

  private static Keyring keyring(Secrets secrets) {
    return secrets.keyring(Protection.COMPLETE);
  }

  // -------------------------------------------------------------------------------- certificates

  /// The certificates that members use, or used when they were last members.
  public List<Certificate> certificates() throws NodeFailed {
    Secrets secrets = secrets();
    Revocations revocations = new Revocations(secrets);
    List<Certificate> all = new ArrayList<>();
    for (Announced each : Announced.in(secrets)) {
      try {
        Instant ends = Instant.parse(each.expiry());
        all.add(
            new Certificate(
                each.member(),
                each.id(),
                each.serial(),
                ends,
                each.issues(),
                revocations.covers(each)));
      } catch (DateTimeParseException _) {
        LOG.warn("What {} says of its certificate cannot be read", each.member());
      }
    }
    return all;
  }

  /// Shuts out a member at once, and ends all join tokens. Every certificate for its name is
  /// refused, also one that is issued later or for another disk, until [#admit] or until a machine
  /// joins under that name with a new token. With a number, only that certificate is revoked. A
  /// member that has the authority's key can sign one for another name: see [#replaceAuthority].
  ///
  /// @param memberOrSerial a name, or a certificate's number
  /// @return the numbers of the certificates, of each member the last one
  /// @throws NodeFailed when no such member is known, or other members share its certificate's name
  public List<String> revoke(String memberOrSerial) throws NodeFailed {
    List<Announced> all = Announced.in(secrets());
    if (all.stream().anyMatch(each -> each.member().equals(memberOrSerial))
        || node.members().stream().anyMatch(each -> each.name().equals(memberOrSerial))) {
      return revokeName(memberOrSerial);
    }
    String serial = serial(memberOrSerial);
    List<Announced> meant = all.stream().filter(each -> each.serial().equals(serial)).toList();
    if (meant.isEmpty()) {
      throw new NodeFailed(
          "no member \""
              + memberOrSerial
              + "\" has shown a certificate: if the name is right, revoke it with --unseen");
    }
    return revoke(meant, new TreeMap<>());
  }

  /// As [#revoke], for a name that no member needs to have had.
  public List<String> revokeName(String name) throws NodeFailed {
    requireName(name);
    List<Announced> all = Announced.in(secrets());
    List<Announced> meant = all.stream().filter(each -> each.member().equals(name)).toList();
    String now = now();
    String stamp = JoinToken.random(STAMP_BYTES);
    SortedMap<String, byte[]> changes = Revocations.ofName(name, stamp);
    for (Announced each : meant) {
      requireUnshared(each, all);
      changes.putAll(Revocations.ofName(each.subject(), stamp));
      changes.putAll(Revocations.ofNode(each.id(), now));
    }
    // What was announced may be the certificate of an earlier disk.
    node.members().stream()
        .filter(each -> each.name().equals(name))
        .forEach(each -> changes.putAll(Revocations.ofNode(each.id().toString(), now)));
    return revoke(meant, changes);
  }

  private List<String> revoke(List<Announced> meant, SortedMap<String, byte[]> changes)
      throws NodeFailed {
    meant.forEach(each -> changes.put(Secrets.REVOKED + each.serial(), Bytes.utf8(each.id())));
    // The machine may have one, and would come back with it.
    changes.putAll(withoutJoinTokens());
    change(changes);
    return meant.stream().map(Announced::serial).toList();
  }

  private void requireUnshared(Announced revoked, List<Announced> all) throws NodeFailed {
    Set<String> others = new TreeSet<>();
    node.members().stream()
        .filter(member -> member.state().participates() && !member.name().equals(revoked.member()))
        .forEach(member -> others.add(member.name()));
    List<String> sharing =
        all.stream()
            .filter(
                each ->
                    each.subject().equals(revoked.subject())
                        || each.serial().equals(revoked.serial()))
            .map(Announced::member)
            .filter(others::contains)
            .toList();
    if (!sharing.isEmpty()) {
      throw new NodeFailed(
          revoked.member()
              + " shares the name in its certificate with "
              + String.join(", ", sharing)
              + ", which would be shut out too: first give these certificates with their own"
              + " names. If it has a certificate to itself, `dcore certs revoke "
              + revoked.serial()
              + "` revokes that one now, though not a renewal");
    }
  }

  /// Lets a revoked name in again, with certificates that are issued from now on. Those from before
  /// stay revoked, also the ones that were issued while the name was.
  ///
  /// @throws NodeFailed when the name was never revoked
  public void admit(String name) throws NodeFailed {
    admitWith(name, "");
  }

  /// As [#admit(String)], and with one certificate that is older or backdated.
  ///
  /// @param serial its number in hexadecimal digits
  /// @throws NodeFailed also when that very certificate is revoked
  public void admit(String name, String serial) throws NodeFailed {
    String number = serial(serial);
    if (number.isEmpty()) {
      throw new NodeFailed(
          "a certificate's number has hexadecimal digits, unlike \"" + serial + "\"");
    }
    if (secrets().get(Secrets.REVOKED + number) != null) {
      throw new NodeFailed("the certificate " + number + " is revoked for good: get a new one");
    }
    admitWith(name, number);
  }

  private void admitWith(String name, String serial) throws NodeFailed {
    SortedMap<String, byte[]> changes = admission(name, serial, secrets());
    if (changes.isEmpty()) {
      throw new NodeFailed(
          "the name \"" + name + "\" is not revoked, so any good certificate lets it in");
    }
    change(changes);
  }

  private static SortedMap<String, byte[]> admission(String name, String serial, Secrets secrets) {
    Revocations revocations = new Revocations(secrets);
    SortedMap<String, byte[]> changes = revocations.admission(name, now(), serial);
    Announced.in(secrets).stream()
        .filter(each -> each.member().equals(name))
        .forEach(each -> changes.putAll(revocations.admission(each.subject(), now(), serial)));
    return changes;
  }

  /// A number as openssl prints it, in the form of [Certificate#serial]; empty when it is none.
  private static String serial(String typed) {
    String digits = typed.replaceFirst("^serial=", "").replace(":", "");
    return digits.matches("[0-9a-fA-F]{1,100}")
        ? new BigInteger(digits, HEXADECIMAL).toString(HEXADECIMAL)
        : "";
  }

  private static void requireName(String name) throws NodeFailed {
    try {
      MemberName.require("a member's name", name);
    } catch (IllegalArgumentException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// Why this node is shut out, in one sentence; empty while it sees another member alive, and
  /// unless a member has refused its certificate.
  public Optional<String> rejection() {
    return loop.rejectedBy()
        .filter(_ -> node.members().stream().skip(1).noneMatch(Member::alive))
        .map(
            peer ->
                "the member at "
                    + peer
                    + " refuses the certificate of "
                    + node.name()
                    + ", which is revoked, has expired, or is from a replaced authority: `dcore"
                    + " certs show` at another agent says which, and docs/security.md how to admit "
                    + node.name()
                    + " again");
  }

  /// Gives the cluster a new authority, whose key only this node has, and every living member a
  /// certificate of it. The old one is trusted no more, and all join tokens end. Members that are
  /// away need a new token, and clients the new `authority.pem`. Requests between members may fail
  /// once, since their streams are opened again.
  ///
  /// @return the names of the members with a new certificate
  /// @throws NodeFailed when a member fails; the cluster keeps working, and the call can be
  ///   repeated
  public List<String> replaceAuthority() throws NodeFailed {
    return authorityChange.run();
  }

  /// Gets another certificate for this node, and uses it; nothing is interrupted.
  public void renew() throws NodeFailed {
    renewAt(issuers());
  }

  /// @param issuers the members to ask, unless this node has the authority's key
  void renewAt(List<String> issuers) throws NodeFailed {
    synchronized (renewing) {
      Credentials now = load();
      KeyPair keys = Authority.newKeys();
      Enrolment.Request request =
          new Enrolment.Request(
              "",
              cluster,
              node.name(),
              now.node().id(),
              keys.getPublic().getEncoded(),
              Stream.concat(now.hosts().stream(), hosts.stream())
                  .distinct()
                  .collect(Collectors.joining(" ")));
      try {
        Enrolment.Reply reply =
            Authority.isIn(directory)
                ? Enrolment.issue(directory, request, secrets())
                : forwarded(Enrolment.proved(request, secrets()), issuers);
        // The running node saves its own secrets, which may be newer.
        Enrolment.accept(reply.with(Secrets.NONE), keys, directory);
      } catch (IOException e) {
        throw new NodeFailed("there is no new certificate: " + e.getMessage(), e);
      }
      reload();
    }
  }

  /// Uses the files of the credentials as they are now.
  void reload() throws NodeFailed {
    String defect = await(loop.reloadCredentials());
    if (!defect.isEmpty()) {
      throw new NodeFailed("the new credentials cannot be used, since " + defect);
    }
  }

  /// The other members that have the authority's key.
  private List<String> issuers() throws NodeFailed {
    return certificates().stream()
        .filter(each -> each.issues() && !each.revoked() && !each.member().equals(node.name()))
        .map(Certificate::member)
        .toList();
  }

  void endJoinTokens() throws NodeFailed {
    change(withoutJoinTokens());
  }

  private SortedMap<String, byte[]> withoutJoinTokens() throws NodeFailed {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    secrets().all(JoinToken.ABOUT).keySet().forEach(id -> changes.put(JoinToken.ABOUT + id, NONE));
    return changes;
  }

  /// Makes a token that lets machines join for some time.
  public String createToken(Duration valid) throws NodeFailed {
    if (!Authority.isIn(directory) && issuers().isEmpty()) {
      throw new NodeFailed(
          "no member has the authority's key, so none could give a machine its certificate: make it"
              + " with the command certs issue");
    }
    List<X509Certificate> trusted = load().chain();
    JoinToken token = JoinToken.of(trusted.getLast());
    SortedMap<String, byte[]> changes = new TreeMap<>();
    secrets()
        .all(JoinToken.ABOUT)
        .forEach(
            (id, kept) -> {
              if (JoinToken.hasEnded(new String(kept, StandardCharsets.UTF_8))) {
                changes.put(JoinToken.ABOUT + id, NONE);
              }
            });
    String kept = token.kept(Instant.now().plus(valid));
    changes.put(JoinToken.ABOUT + token.id(), Bytes.utf8(kept));
    change(changes);
    return token.toString();
  }

  /// Answers a request for a certificate.
  ///
  /// @param from the member that asks for itself or for another machine, or null when a machine
  ///   itself asks
  private Enrolment.Reply signed(byte[] bytes, @Nullable Member from) {
    try {
      if (from != null && protection != Protection.COMPLETE) {
        return tooEarly();
      }
      Enrolment.Request request = Enrolment.Request.CODEC.decode(bytes);
      Secrets secrets = secrets();
      boolean own =
          from != null
              && from.id().equals(request.id())
              && from.name().equals(request.name())
              && Enrolment.isOfMember(request, secrets);
      String refusal = own ? "" : refusal(request, secrets);
      if (!refusal.isEmpty()) {
        return Enrolment.Reply.refused(refusal);
      }
      if (Authority.isIn(directory)) {
        Enrolment.Reply reply = Enrolment.issue(directory, request, secrets);
        return own ? reply : admitted(request.name(), reply, secrets);
      }
      return from == null
          ? forwarded(request, issuers())
          : Enrolment.Reply.refused(node.name() + " has no authority");
    } catch (MalformedFrame e) {
      return Enrolment.Reply.refused("the request cannot be read: " + e.reason());
    } catch (IOException | NodeFailed e) {
      return Enrolment.Reply.refused(String.valueOf(e.getMessage()));
    }
  }

  /// A revocation ends all join tokens, so an administrator has made this machine's token since.
  ///
  /// @param secrets those in which the token was good, so that a later revocation stays
  private Enrolment.Reply admitted(String name, Enrolment.Reply reply, Secrets secrets)
      throws IOException, NodeFailed {
    SortedMap<String, byte[]> changes = admission(name, reply.serial(), secrets);
    if (!changes.isEmpty()) {
      change(changes);
    }
    return reply.with(secrets());
  }

  private String refusal(Enrolment.Request request, Secrets secrets) {
    String refusal = Enrolment.refusal(request, secrets);
    if (!refusal.isEmpty()) {
      return refusal;
    }
    if (!request.cluster().equals(cluster)) {
      return "the cluster has the label " + cluster + ", not " + request.cluster();
    }
    boolean taken =
        node.members().stream()
            .anyMatch(
                member ->
                    member.state().participates()
                        && (member.name().equals(request.name())
                            || member.id().equals(request.id())));
    return taken ? "a member has the name " + request.name() + " already" : "";
  }

  void requireComplete() throws NodeFailed {
    if (protection != Protection.COMPLETE) {
      throw new NodeFailed(tooEarly().refusal());
    }
  }

  /// Until then any program could pass for a member, and read what members send each other.
  private Enrolment.Reply tooEarly() {
    return Enrolment.Reply.refused(
        node.name() + " still takes what is not encrypted: protect the cluster first");
  }

  /// Asks members that have the authority's key, until one answers.
  private Enrolment.Reply forwarded(Enrolment.Request request, List<String> issuers) {
    if (protection != Protection.COMPLETE) {
      return tooEarly();
    }
    String last = "no member with the authority's key is there";
    byte[] body = Enrolment.Request.CODEC.encode(request);
    for (String issuer : issuers) {
      try {
        return Enrolment.Reply.CODEC.decode(
            node.messages().request(issuer, SUBJECT, body, byte[].class, ANSWER_TIMEOUT).join());
      } catch (CompletionException e) {
        last = issuer + ": " + Failures.causeOf(e).getMessage();
      } catch (MalformedFrame e) {
        last = issuer + ": " + e.reason();
      }
    }
    return Enrolment.Reply.refused("no certificate can be signed now: " + last);
  }

  /// Renews what is due, now and every hour.
  private void look() {
    if (node.whenDown().isDone()) {
      return;
    }
    try {
      Credentials now = load();
      if (!named && !now.hosts().containsAll(hosts)) {
        // Once: the certificate may have an address in another form.
        named = true;
        renew();
      } else {
        renewWhenDue(now.chain().getFirst());
      }
      if (node.phase() == Phase.UP) {
        forgetFormerMembers();
      }
    } catch (NodeFailed | IllegalStateException e) {
      // A node that does not answer now may do so in an hour.
      LOG.warn("{}", e.getMessage());
    }
    CompletableFuture.delayedExecutor(LOOK_PERIOD.toSeconds(), TimeUnit.SECONDS, Scheduler.SYSTEM)
        .execute(this::look);
  }

  private void renewWhenDue(X509Certificate own) {
    Instant ends = own.getNotAfter().toInstant();
    Duration whole = Duration.between(own.getNotBefore().toInstant(), ends);
    if (Instant.now().isBefore(ends.minus(whole.dividedBy(3)))) {
      return;
    }
    try {
      renew();
    } catch (NodeFailed e) {
      if (Instant.now().isAfter(ends.minus(WARNING))) {
        LOG.warn("The certificate of this node ends at {}, and {}", ends, e.getMessage());
      }
    }
  }

  /// The living member with the lowest id does it for all.
  private void forgetFormerMembers() throws NodeFailed {
    List<Member> members = node.members();
    NodeId self = members.getFirst().id();
    if (members.stream().noneMatch(each -> each.alive() && each.id().compareTo(self) < 0)) {
      Set<String> names = members.stream().map(Member::name).collect(Collectors.toSet());
      SortedMap<String, byte[]> changes = new TreeMap<>();
      surplus(certificates(), names).forEach(name -> changes.put(Secrets.CERTIFICATE + name, NONE));
      if (!changes.isEmpty()) {
        change(changes);
      }
    }
  }

  /// The former members above [#FORMER_MEMBERS_MAX]. Revoked ones and issuers stay listed.
  static List<String> surplus(List<Certificate> all, Set<String> members) {
    return all.stream()
        .filter(each -> !members.contains(each.member()) && !each.revoked() && !each.issues())
        .sorted(Comparator.comparing(Certificate::ends).reversed())
        .skip(FORMER_MEMBERS_MAX)
        .map(Certificate::member)
        .toList();
  }

  // ------------------------------------------------------------------------------------- for all

  private Credentials load() throws NodeFailed {
    try {
      return Credentials.load(directory);
    } catch (IOException e) {
      throw new NodeFailed("the node's credentials cannot be read: " + e.getMessage(), e);
    }
  }

  Secrets secrets() throws NodeFailed {
    return ask(new SecretSharing.Read());
  }

  private void change(Map<String, byte[]> changes) throws NodeFailed {
    String refusal = ask(new SecretSharing.Change(new TreeMap<>(changes)));
    if (!refusal.isEmpty()) {
      throw new NodeFailed(refusal);
    }
    awaitSaved();
  }

  /// Waits until all that this node knows of keys, revocations and tokens is on its disk. The
  /// methods of this class do so before they return.
  ///
  /// @throws NodeFailed when it cannot be written
  public void awaitSaved() throws NodeFailed {
    String failure = await(loop.secretsSaved());
    if (!failure.isEmpty()) {
      throw new NodeFailed(
          "the change is in effect, but "
              + node.name()
              + " cannot save it ("
              + failure
              + "): make its data directory writable, and repeat the change");
    }
  }

  /// @return its value, or what to say when it does not come
  private static String await(CompletableFuture<String> outcome) {
    return outcome
        .completeOnTimeout(
            "the node or its disk does not answer", FILES_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  private <A> A ask(Question<A> question) throws NodeFailed {
    try {
      return node.ask(question).join();
    } catch (CompletionException e) {
      throw new NodeFailed(String.valueOf(Failures.causeOf(e).getMessage()), e);
    }
  }

  private static void pause() throws NodeFailed {
    try {
      Thread.sleep(SPREAD_PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeFailed("the caller was interrupted", e);
    }
  }
}
