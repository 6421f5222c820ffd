import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;

/// Monitors the agents of `dcore up` through their admin API, applies the rules in `Rules.java`,
/// and prints the reason for each action.
///
/// Arguments: the data directory, and the command `dcore`.
static final Duration MEMORY = Duration.ofMinutes(10);

static final Duration ANSWER_MAX = Duration.ofSeconds(2);

static final long STARTED = 1_000_000;

static Path directory;
static String dcore;

/// The recent history of each member, by name.
static final Map<String, History> HISTORIES = new TreeMap<>();

static final class History {
  String state = "alive";
  Instant since = Instant.now();
  final List<Instant> deaths = new ArrayList<>();
  final List<Instant> doubts = new ArrayList<>();
  long incarnation = Long.MAX_VALUE;
  boolean drained;

  void see(String now, long incarnationNow) {
    if (!now.equals(state)) {
      state = now;
      since = Instant.now();
      if (now.equals("dead")) {
        deaths.add(since);
      }
    }
    // A member raises its incarnation a little to refute a suspicion, and a lot at a restart.
    if (incarnationNow > incarnation && incarnationNow - incarnation < STARTED) {
      doubts.add(Instant.now());
    }
    incarnation = incarnationNow;
    Instant old = Instant.now().minus(MEMORY);
    deaths.removeIf(old::isAfter);
    doubts.removeIf(old::isAfter);
  }
}

void main(String[] arguments) throws Exception {
  directory = Path.of(arguments[0]);
  dcore = arguments[1];
  while (true) {
    try {
      List<Rules.Agent> agents = look();
      for (Rules.Rule rule : Rules.RULES) {
        Optional<Rules.Agent> found = agents.stream().filter(rule.holds()).findFirst();
        if (found.isPresent()) {
          follow(rule, found.get(), agents);
          break;
        }
      }
    } catch (IOException e) {
      say("  not done yet: " + e.getMessage());
    }
    Thread.sleep(1_000);
  }
}

/// Returns the state of all agents, as seen by any running agent.
static List<Rules.Agent> look() throws IOException {
  AdminClient observer = observer();
  Map<String, JsonObject> members = new TreeMap<>();
  for (JsonObject member : observer.list("/v1/members")) {
    // A replaced member stays listed as dead, under the same name as its successor.
    members.merge(member.text("name"), member, (a, b) -> "dead".equals(a.get("state")) ? b : a);
  }
  Map<String, Integer> resources = new TreeMap<>();
  for (JsonObject resource : observer.get("/v1/resources").list("resources")) {
    resources.merge(String.valueOf(resource.get("owner")), 1, Integer::sum);
  }
  int fewest =
      members.values().stream()
          .filter(member -> "up".equals(member.get("phase")) && "alive".equals(member.get("state")))
          .mapToInt(member -> resources.getOrDefault(member.get("name"), 0))
          .min()
          .orElse(0);
  List<Rules.Agent> agents = new ArrayList<>();
  for (JsonObject member : members.values()) {
    String name = member.text("name");
    if (Files.isDirectory(directory.resolve(name)) && !member.text("state").equals("left")) {
      History history = HISTORIES.computeIfAbsent(name, _ -> new History());
      history.see(member.text("state"), member.number("incarnation"));
      boolean dead = history.state.equals("dead");
      agents.add(
          new Rules.Agent(
              name,
              dead ? Duration.between(history.since, Instant.now()) : Duration.ZERO,
              history.deaths.size(),
              history.doubts.size(),
              member.text("phase").equals("draining"),
              history.drained,
              !dead && replicaStopped(name),
              resources.getOrDefault(name, 0),
              fewest));
    }
  }
  return agents;
}

static boolean replicaStopped(String name) {
  try {
    return client(name).get("/v1/group").textOrNull("stopped") != null;
  } catch (IOException _) {
    return false; // The others notice when it is dead.
  }
}

static void follow(Rules.Rule rule, Rules.Agent agent, List<Rules.Agent> all) throws Exception {
  String name = agent.name();
  History history = HISTORIES.get(name);
  say(name + " " + rule.why() + ": " + rule.action().name().toLowerCase());
  switch (rule.action()) {
    case RESTART -> restart(name);
    case REPLACE -> replace(name);
    case DRAIN -> {
      if (all.stream().anyMatch(other -> other.draining() || !other.dead().isZero())) {
        say("  not now: another agent is missing or draining");
        history.doubts.clear();
      } else {
        run("drain", name);
        history.drained = true;
      }
    }
    case RESUME -> {
      run("drain", name, "--off");
      history.drained = false;
    }
    case REBALANCE -> run("rebalance");
  }
}

static void restart(String name) throws Exception {
  end(name);
  run("up", "--detach");
}

/// Moves an agent's data aside, and starts it empty. That is safe only while the others form a
/// quorum, since this data may otherwise be needed to recover the store.
static void replace(String name) throws Exception {
  JsonObject group = observer().get("/v1/group");
  if (group.textOrNull("leader") == null || group.text("leader").equals(name)) {
    say("  not yet: the store has no leader, so " + name + " is started with its data");
    restart(name);
    return;
  }
  end(name);
  Path home = directory.resolve(name);
  String id = Node.identity(home).toString();
  Path aside = Files.createDirectories(Path.of(directory + "-replaced")).resolve(name + "-" + id);
  Files.move(home, aside);
  say("  its data is in " + aside);
  run("up", "--detach");
}

/// Kills an agent's process, if it is still running.
static void end(String name) throws IOException {
  Optional<AgentFacts> facts = AgentFacts.read(directory.resolve(name));
  facts
      .flatMap(each -> ProcessHandle.of(each.pid()))
      .filter(process -> process.info().startInstant().equals(facts.map(AgentFacts::startedAt)))
      .ifPresent(
          process -> {
            process.destroyForcibly();
            process.onExit().join();
          });
}

/// Any agent that answers.
static AdminClient observer() throws IOException {
  try (Stream<Path> homes = Files.list(directory)) {
    for (Path home : homes.filter(Files::isDirectory).sorted().toList()) {
      try {
        AdminClient client = client(home.getFileName().toString());
        client.get("/v1/status");
        return client;
      } catch (IOException _) {
        // Try the next agent.
      }
    }
  }
  throw new IOException("no agent answers");
}

static AdminClient client(String name) throws IOException {
  Path home = directory.resolve(name);
  AgentFacts facts = AgentFacts.read(home).orElseThrow(() -> new IOException(name + " is gone"));
  return AdminClient.of(facts, home).within(ANSWER_MAX);
}

static void run(String... words) throws Exception {
  List<String> command = new ArrayList<>(List.of(dcore));
  command.addAll(List.of(words));
  say("  dcore " + String.join(" ", words));
  command.addAll(List.of("--data-dir", directory.toString()));
  Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
  String said = new String(process.getInputStream().readAllBytes());
  if (process.waitFor() != 0) {
    throw new IOException(said.strip().lines().toList().getLast());
  }
}

static void say(String what) {
  IO.println(LocalTime.now().truncatedTo(ChronoUnit.SECONDS) + " " + what);
}
