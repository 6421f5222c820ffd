package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A run in which an operator repeatedly grants and revokes a team's token under faults, while one
/// client per agent and token keeps making calls. Reports a violation if:
///
/// - A linearizable call succeeds although it began after the revocation was acknowledged.
/// - Any call succeeds although it began after its agent learned of the revocation.
/// - An agent still accepts a revoked token long after the faults have ended.
public final class Withdrawals implements LongFunction<List<String>> {
  private static final int GRANTS = 7;

  /// The number of initial grants during which the only fault is [SecuredAgents#cutLink].
  private static final int CALM_GRANTS = 3;

  private static final Duration RECOVERY = Duration.ofSeconds(60);
  private static final byte[] KEY = Bytes.utf8("team/key");

  private enum Call {
    PUT,
    GET,
    FOLLOWER_GET,
    LEASE,
    JOB,
    LOCAL_GET
  }

  private final int members;

  public Withdrawals() {
    this(SecuredAgents.NAMES.size());
  }

  public Withdrawals(int members) {
    this.members = members;
  }

  @Override
  public List<String> apply(long seed) {
    String why = Simulated.attempt(Runs.drawn(seed), () -> new Run(seed, members).run()).why();
    return why.isEmpty() ? List.of() : List.of(why);
  }

  private static final class Token {
    final String text;

    /// A prefix unique to this grant, which identifies it in an agent's list of grants.
    final String mark;

    boolean withdrawn;

    Token(String text, String mark) {
      this.text = text;
      this.mark = mark;
    }
  }

  private static final class Run {
    private final SplittableRandom random;
    private final SecuredAgents agents;
    private final List<Token> tokens = new ArrayList<>();
    private final List<Thread> clients = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int attempts;
    private int served;

    Run(long seed, int members) throws IOException {
      random = new SplittableRandom(seed);
      agents = new SecuredAgents(members);
    }

    void run() throws Exception {
      Simulated.heal();
      agents.start();
      agents.node("n1").keyValues().put("first", "write");
      while (tokens.size() < GRANTS) {
        change(true);
        if (tokens.size() > CALM_GRANTS) {
          Simulated.faults(Duration.ofSeconds(10));
        }
        Thread.sleep(random.nextInt(500, 4_000));
        if (random.nextBoolean()) {
          change(false);
        }
      }
      Simulated.heal();
      change(true);
      assertTrue(Awaited.within(RECOVERY, this::onlyTheLastTokenIsUsed), "a withdrawn token lasts");
      assertEquals(List.of(), violations);
      assertTrue(served > 0, "no call has succeeded");
    }

    private boolean onlyTheLastTokenIsUsed() {
      return clients.subList(0, clients.size() - agents.names.size()).stream()
          .noneMatch(Thread::isAlive);
    }

    // ------------------------------------------------------------------------------- the operator

    /// Issues a new grant or a revocation at a random agent. Both invalidate all earlier tokens. A
    /// grant is retried until it is acknowledged.
    private void change(boolean grants) throws InterruptedException {
      do {
        String mark = "grant-" + ++attempts + "/";
        String asked = anyAgent();
        SecuredAgents.cutLink(asked, anyAgent());
        try {
          AdminClient owner = agents.owner(asked);
          String token = null;
          if (grants) {
            token =
                owner
                    .post("/v1/access", "name", "team", "write", "team/", "read", mark)
                    .exact("token");
          } else {
            var _ = owner.delete("/v1/access", "name", "team");
          }
          tokens.forEach(each -> each.withdrawn = true);
          if (token != null) {
            hand(new Token(token, mark));
          }
          return;
        } catch (IOException _) {
          Thread.sleep(500);
        }
      } while (grants);
    }

    private String anyAgent() {
      return agents.names.get(random.nextInt(agents.names.size()));
    }

    private void hand(Token token) {
      tokens.add(token);
      for (String agent : agents.names) {
        clients.add(Thread.startVirtualThread(() -> use(token, agent)));
      }
    }

    // -------------------------------------------------------------------------------- the clients

    /// Calls one agent until it has learned of the revocation, then checks that it rejects every
    /// kind of call.
    private void use(Token token, String agent) {
      try (DcoreClient client = connect(token, agent)) {
        while (true) {
          boolean withdrawn = token.withdrawn;
          Node node = agents.node(agent);
          if (withdrawn && hasHeard(agent, token)) {
            for (Call each : Call.values()) {
              // A restarted agent may have forgotten the revocation.
              if (failure(client, each) == null && Objects.equals(node, agents.node(agent))) {
                violations.add(
                    each + " succeeded at " + agent + ", which had heard of the withdrawal");
              }
            }
            return;
          }
          attempt(client, token, agent);
          Thread.sleep(random.nextInt(20, 400));
        }
      } catch (InterruptedException _) {
        // The run has ended.
      }
    }

    private void attempt(DcoreClient client, Token token, String agent)
        throws InterruptedException {
      Call call = List.of(Call.values()).get(random.nextInt(Call.values().length));
      boolean withdrawn = token.withdrawn;
      ErrorCode failure = failure(client, call);
      if (failure == null && withdrawn && call != Call.LOCAL_GET) {
        violations.add(call + " succeeded at " + agent + " after the withdrawal was acknowledged");
      }
      served += failure == null ? 1 : 0;
    }

    private DcoreClient connect(Token token, String agent) throws InterruptedException {
      while (true) {
        try {
          return agents.client(agent, token.text);
        } catch (IOException _) {
          Thread.sleep(500);
        }
      }
    }

    /// Returns whether the agent lists a later grant. An empty list proves nothing, because the
    /// agent may not have received this token's grant yet.
    private boolean hasHeard(String agent, Token token) {
      try {
        String listed = agents.owner(agent).get("/v1/access").toString();
        return tokens.subList(tokens.indexOf(token) + 1, tokens.size()).stream()
            .anyMatch(later -> listed.contains(later.mark));
      } catch (IOException _) {
        return false;
      }
    }

    /// @return null if the call succeeds
    private static @Nullable ErrorCode failure(DcoreClient client, Call call)
        throws InterruptedException {
      KeyValues keys = client.keyValues().bytes();
      CompletableFuture<?> answer =
          switch (call) {
            case PUT -> keys.put(KEY, KEY);
            case GET -> keys.get(KEY, ReadLevel.LINEARIZABLE);
            case FOLLOWER_GET -> keys.get(KEY, ReadLevel.FOLLOWER);
            case LEASE -> keys.grantLease(SecuredAgents.TIMEOUT);
            case JOB -> client.queue("team/jobs", String.class).put("job");
            case LOCAL_GET -> keys.get(KEY, ReadLevel.LOCAL);
          };
      try {
        var _ = answer.get();
        return null;
      } catch (ExecutionException e) {
        return ErrorCode.of(e);
      }
    }
  }
}
