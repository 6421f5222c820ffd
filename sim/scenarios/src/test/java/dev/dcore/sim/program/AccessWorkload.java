package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.sim.program.AccessModel.ANYONE;
import static dev.dcore.sim.program.AccessModel.HOLDERS;
import static dev.dcore.sim.program.AccessModel.USERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Role;
import dev.dcore.sim.program.AccessModel.Change;
import dev.dcore.sim.program.AccessModel.Credential;
import dev.dcore.sim.program.AccessModel.Kind;
import dev.dcore.sim.program.AccessModel.Span;
import dev.dcore.sim.program.AccessModel.Terms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run in which an operator grants, withdraws, backs up and restores in a random order, while
/// [AccessHolders] try their credentials. It lasts until the [AccessChecker] has seen each rule at
/// work, and returns the first violation together with the operator's steps.
///
/// Calls that overlap a change are left to [Withdrawals].
public final class AccessWorkload implements LongFunction<List<String>> {
  /// Most runs need one or two rounds.
  private static final int ROUNDS_MAX = 20;

  private static final Duration EXPIRY = Duration.ofSeconds(3);

  /// The simulated wall clocks differ by less than this.
  private static final Duration SKEW = Duration.ofMillis(150);

  private static final Duration RECOVERY = Duration.ofSeconds(90);

  private final int members;

  public AccessWorkload() {
    this(SecuredAgents.NAMES.size());
  }

  public AccessWorkload(int members) {
    this.members = members;
  }

  @Override
  public List<String> apply(long seed) {
    List<String> steps = new ArrayList<>();
    String why =
        Simulated.attempt(Runs.drawn(seed), () -> new Run(seed, members, steps).run()).why();
    return why.isEmpty() ? List.of() : List.of(why + ", after:\n" + String.join("\n", steps));
  }

  private record Backup(Path file, AccessModel.Knowledge contents) {}

  private static final class Run {
    private final SplittableRandom random;
    private final List<String> steps;
    private final SecuredAgents agents;
    private final AccessModel model = new AccessModel();
    private final AccessChecker checker = new AccessChecker(model);
    private final AccessHolders holders;
    private final List<Backup> backups = new ArrayList<>();

    /// When the last link that was cut is back.
    private long cutUntilNanos;

    /// Whether the current step has faults. A crash may lose a dashboard token that is new.
    private boolean faulty;

    Run(long seed, int members, List<String> steps) throws IOException {
      this.random = new SplittableRandom(seed);
      agents = new SecuredAgents(members);
      this.steps = steps;
      holders = new AccessHolders(random, agents, model, checker);
    }

    void run() throws Exception {
      Simulated.heal();
      agents.start();
      settle();
      HOLDERS.forEach(name -> holders.add(new Credential(Kind.CERTIFICATE, name, "", null)));
      holders.add(new Credential(Kind.ANONYMOUS, ANYONE, "", null));
      holders.tryAll(true);
      for (String name : List.of("alice", "billing", "shop", "app")) {
        calmChange(name);
      }
      for (int i = random.nextInt(2, 6); i > 0; i--) {
        calmChange(anyName());
      }
      backUp();
      for (int i = 0; i < ROUNDS_MAX && !checker.unconfirmed().isEmpty(); i++) {
        for (Simulated.Program step : round()) {
          if (i == 0 || !checker.unconfirmed().isEmpty()) {
            faulty = false;
            step.run();
          }
        }
      }
      assertEquals(List.of(), checker.unconfirmed(), "rules that the run has not exercised");
    }

    /// Each step begins and ends with agents that have [settled][#settle].
    private List<Simulated.Program> round() {
      List<Simulated.Program> round = new ArrayList<>();
      Stream.of(HOLDERS, USERS, List.of(ANYONE))
          .flatMap(List::stream)
          .forEach(name -> round.add(() -> calmChange(name)));
      round.add(this::movePrefix);
      round.addAll(Collections.nCopies(3, this::changeDuringWaits));
      round.addAll(Collections.nCopies(2, this::backUp));
      round.add(this::changesUnderFaults);
      round.add(this::expire);
      round.add(this::restoreInPlace);
      round.add(this::restoreIntoNewInstallation);
      return shuffled(round);
    }

    // ------------------------------------------------------------------------------------- steps

    private void calmChange(String name) throws Exception {
      change(anyAgent(), name);
      settle();
      holders.tryName(name, true);
    }

    /// One team loses one of its two prefixes to another.
    private void movePrefix() throws Exception {
      List<String> teams = shuffled(HOLDERS);
      List<String> prefixes = shuffled(AccessHolders.PREFIXES);
      calmGrant(teams.get(0), prefixes.subList(0, 2));
      calmGrant(teams.get(0), prefixes.subList(0, 1));
      calmGrant(teams.get(1), prefixes.subList(1, 2));
    }

    private void calmGrant(String name, List<String> write) throws Exception {
      grant(anyAgent(), name, new Terms(null, List.of(), write), null);
      settle();
      holders.tryName(name, true);
    }

    private void changeDuringWaits() throws Exception {
      steps.add("begin waits");
      holders.beginWaits();
      String agent = anyAgent();
      boolean cut = random.nextBoolean();
      if (cut) {
        cutFrom(agent);
      }
      String name = pick(HOLDERS);
      change(agent, name);
      if (!cut) {
        settle();
      }
      holders.endWaits(agent, !cut);
      holders.tryName(name, !cut);
      settle();
    }

    private void changesUnderFaults() throws Exception {
      steps.add("begin faults");
      for (int i = 0; i < 2; i++) {
        Simulated.faults(Duration.ofSeconds(3));
        Thread.sleep(random.nextInt(2_000));
        String agent = anyAgent();
        cutFrom(agent);
        String name = anyName();
        change(agent, name);
        holders.tryName(name, false);
      }
      steps.add("end faults");
      settle();
      holders.tryAll(true);
    }

    private void expire() throws Exception {
      String name = pick(HOLDERS);
      grant(anyAgent(), name, anyTerms(), EXPIRY);
      settle();
      holders.beginWaits();
      holders.tryName(name, true);
      Thread.sleep(EXPIRY.plus(SKEW));
      holders.endWaits(anyAgent(), true);
      holders.tryName(name, true);
    }

    private void backUp() throws Exception {
      backups.add(new Backup(agents.backUp(anyVoter()), model.backUp()));
      steps.add("back up into " + backups.getLast().file.getFileName());
    }

    /// Not every directory knows the last change: one has missed it, or some are lost.
    private void restoreInPlace() throws Exception {
      String agent = anyVoter();
      if (random.nextBoolean()) {
        cutFrom(agent);
        change(agent, anyName());
        steps.add("kill all agents");
        agents.kill();
      } else {
        calmChange(anyName());
        agents.stop();
        for (String other : agents.names) {
          if (!other.equals(agent) && random.nextBoolean()) {
            steps.add("lose the directory of " + other);
            agents.install(other);
          }
        }
      }
      restore();
    }

    private void restoreIntoNewInstallation() throws Exception {
      steps.add("lose all directories, and install again");
      agents.kill();
      for (String agent : agents.names) {
        agents.install(agent);
      }
      model.reinstall();
      holders.forgetLeases();
      agents.start();
      settle();
      for (String name : shuffled(HOLDERS).subList(0, 2)) {
        calmChange(name);
      }
      for (int i = random.nextInt(4); i > 0; i--) {
        calmChange(anyName());
      }
      agents.stop();
      restore();
    }

    private void restore() throws Exception {
      Backup backup = pick(backups);
      boolean separately = random.nextBoolean();
      steps.add("restore " + backup.file.getFileName() + (separately ? " on each machine" : ""));
      agents.restore(backup.file, separately);
      model.restore(backup.contents);
      holders.forgetLeases();
      agents.start();
      holders.tryAll(false);
      settle();
      holders.tryAll(true);
    }

    // ----------------------------------------------------------------------------------- changes

    private String anyName() {
      return pick(pick(List.of(HOLDERS, HOLDERS, HOLDERS, USERS, USERS, List.of(ANYONE))));
    }

    private void change(String agent, String name) throws Exception {
      boolean revokes = model.isGranted(name) && random.nextInt(4) == 0;
      if (name.equals(ANYONE)) {
        insist(() -> switchAuthentication(agent));
      } else if (USERS.contains(name)) {
        insist(revokes ? () -> deleteUser(agent, name) : () -> grantUser(agent, name));
      } else {
        insist(revokes ? () -> revoke(agent, name) : () -> grant(agent, name, anyTerms(), null));
      }
    }

    private Terms anyTerms() {
      if (random.nextInt(3) == 0) {
        return Terms.of(pick(List.of(Role.READ, Role.OPERATE, Role.ADMINISTER)));
      }
      Role role = random.nextInt(4) == 0 ? Role.READ : null;
      return new Terms(
          role, scopes(role == null ? random.nextInt(2) : 0), scopes(random.nextInt(1, 3)));
    }

    private List<String> scopes(int count) {
      Set<String> scopes = new TreeSet<>();
      while (scopes.size() < count) {
        scopes.add(pick(List.of("", "", "", "keys:", "queues:")) + pick(AccessHolders.PREFIXES));
      }
      return List.copyOf(scopes);
    }

    private void grant(String agent, String name, Terms terms, @Nullable Duration ttl)
        throws IOException {
      List<@Nullable Object> asked = new ArrayList<>();
      Collections.addAll(asked, "name", name, "role", terms.role());
      Collections.addAll(asked, "expires", ttl == null ? null : ttl.toMillis());
      terms.read().forEach(each -> asked.addAll(List.of("read", each)));
      terms.write().forEach(each -> asked.addAll(List.of("write", each)));
      long begun = Simulated.nanos();
      String token = agents.owner(agent).post("/v1/access", asked.toArray()).exact("token");
      Span expiry =
          ttl == null
              ? Span.NEVER
              : new Span(
                  begun + ttl.minus(SKEW).toNanos(), Simulated.nanos() + ttl.plus(SKEW).toNanos());
      Change change = record(agent, name, terms, expiry);
      Credential credential = new Credential(Kind.TOKEN, name, token, change);
      if (terms.has(Role.READ) && !faulty) {
        String derived = agents.http(agent, token).post("/v1/access/dashboard").exact("token");
        holders.add(new Credential(Kind.DASHBOARD, name, derived, change));
      }
      holders.add(credential);
      holders.lease(credential, terms, agent);
    }

    private void revoke(String agent, String name) throws IOException {
      try {
        var _ = agents.owner(agent).delete("/v1/access", "name", name);
      } catch (AdminClient.Refused e) {
        if (e.status() != 404) { // The answer to a repeated revocation.
          throw e;
        }
      }
      var _ = record(agent, name, null, Span.NEVER);
    }

    private void deleteUser(String agent, String name) throws Exception {
      changeAccounts(
          agent, old -> old.user(name).isEmpty() ? old : AccountChange.deleteUser(name).apply(old));
      var _ = record(agent, name, null, Span.NEVER);
    }

    /// Gives one of etcd's users a new password, and a role for one prefix.
    private void grantUser(String agent, String name) throws Exception {
      String prefix = pick(AccessHolders.PREFIXES);
      String password = "password-" + steps.size();
      var permission = new Accounts.Permission(true, true, utf8(prefix), utf8(prefix + "~"));
      changeAccounts(agent, user(name, password, permission));
      Terms terms = new Terms(null, List.of(), List.of(prefix));
      holders.add(
          new Credential(Kind.PASSWORD, name, password, record(agent, name, terms, Span.NEVER)));
    }

    private void switchAuthentication(String agent) throws Exception {
      boolean enable = !model.isRevoked(ANYONE);
      if (enable) {
        var permission = new Accounts.Permission(true, true, utf8("a"), utf8("z"));
        changeAccounts(agent, user(Accounts.ROOT, "root", permission));
      }
      changeAccounts(agent, enable ? AccountChange.enable() : AccountChange.disable());
      Terms terms = enable ? null : Terms.of(Role.OPERATE);
      var _ = record(agent, ANYONE, terms, Span.NEVER);
    }

    /// Creates or updates a user, and the role of the same name.
    private static AccountChange user(String name, String password, Accounts.Permission only) {
      return old -> {
        boolean known = old.user(name).isPresent();
        Accounts next =
            (known
                    ? AccountChange.changePassword(name, utf8(password))
                    : AccountChange.addUser(name, utf8(password)))
                .apply(old);
        if (old.role(name).isEmpty()) {
          next = AccountChange.addRole(name).apply(next);
        }
        for (Accounts.Permission each : next.role(name).orElseThrow().permissions()) {
          next = AccountChange.revokePermission(name, each.key(), each.rangeEnd()).apply(next);
        }
        next = AccountChange.grantPermission(name, only).apply(next);
        return AccountChange.grantRole(name, name).apply(next);
      };
    }

    private void changeAccounts(String agent, AccountChange change) throws Exception {
      new AccessCalls(agents, agent).change(change);
    }

    private Change record(String agent, String name, @Nullable Terms terms, Span expiry) {
      Change change = model.change(name, terms, expiry);
      String what = terms == null ? "revoke " + name : "grant " + name + " " + terms;
      String ttl = expiry.equals(Span.NEVER) ? "" : " for " + EXPIRY;
      steps.add("change " + change.number() + " at " + agent + ": " + what + ttl);
      return change;
    }

    /// Repeats a command that has failed once the store is back, as the manual says.
    private void insist(Simulated.Program command) throws Exception {
      try {
        command.run();
      } catch (IOException | ExecutionException | TimeoutException e) {
        if (!faulty) {
          throw e;
        }
        steps.add("end faults, and repeat a command that has failed: " + e);
        Simulated.heal();
        Thread.sleep(10_000); // Until the first attempt can no longer take effect.
        settle();
        command.run();
      }
    }

    // ------------------------------------------------------------------------------------ faults

    private void cutFrom(String agent) {
      String other = pick(agents.names.stream().filter(it -> !it.equals(agent)).toList());
      steps.add("cut the link from " + agent + " to " + other);
      faulty = true;
      SecuredAgents.cutLink(agent, other);
      cutUntilNanos = Simulated.nanos() + SecuredAgents.CUT.toNanos();
    }

    /// Ends all faults, and waits until all agents reach the store and have heard of all changes.
    private void settle() throws Exception {
      Simulated.heal();
      Thread.sleep(Duration.ofNanos(cutUntilNanos - Simulated.nanos()));
      assertTrue(Awaited.within(RECOVERY, this::agentsAgree), "the agents do not agree on rights");
    }

    private boolean agentsAgree() throws Exception {
      Thread.sleep(100);
      Set<Long> digests = new TreeSet<>();
      try {
        for (String agent : agents.names) {
          var _ = AccessCalls.await(agents.node(agent).keyValues().bytes().get(utf8("first")));
          digests.add(AccessCalls.await(agents.node(agent).ask(new SecretSharing.Read())).digest());
        }
      } catch (ExecutionException | TimeoutException _) {
        return false;
      }
      return digests.size() == 1;
    }

    private String anyAgent() {
      return pick(agents.names);
    }

    private String anyVoter() {
      return pick(SecuredAgents.NAMES);
    }

    private <T> List<T> shuffled(List<T> all) {
      List<T> copy = new ArrayList<>(all);
      Collections.shuffle(copy, random);
      return copy;
    }

    private <T> T pick(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }
  }
}
