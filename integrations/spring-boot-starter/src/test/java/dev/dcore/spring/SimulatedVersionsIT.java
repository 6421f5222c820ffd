package dev.dcore.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `src/test/outside/Rollout.java`, which upgrades an application in the simulator and then
/// rolls it back. Each run forks a JVM, and only that JVM has the simulator on its class path.
/// `DeploymentsTest` and `WorkersTest` are the short forms.
@Tag("slow")
@Tag("soak")
class SimulatedVersionsIT {
  private static final Path CHECKOUT = OutsideProject.checkout();
  private static final String STARTER = "integrations/spring-boot-starter/src/";
  private static final Duration RUN_MAX = Duration.ofMinutes(15);

  /// Tuned for startup, because a run spends most of its time loading Spring's classes.
  private static final String JVM_FLAGS =
      "-ea -Xmx2g -Xmn400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
          + " -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true";

  /// Libraries that the application does not use, but that Spring would configure at every start.
  private static final Pattern UNUSED =
      Pattern.compile("spring-(integration|boot-health|boot-micrometer|boot-test|tx)|reactor-core");

  private static final String CLASS_PATH =
      Stream.concat(
              Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)),
              Stream.of(CHECKOUT.resolve("sim/engine/target/classes").toString()))
          .filter(entry -> !UNUSED.matcher(entry).find())
          .collect(Collectors.joining(File.pathSeparator));

  /// An injected bug and the failure that the run should report.
  enum Mutant {
    REPLICATED_VALUE_DROPS_UNKNOWN_FIELDS(
        "node/src/main/java/dev/dcore/node/internal/crdt/TypedValues.java",
        "UnknownFields.carry(oldValues, encoded, reencoding())",
        "UnknownFields.carry(List.of(), encoded, reencoding())",
        "an account has lost its coupon"),
    SETTING_DROPS_UNKNOWN_FIELDS(
        "node/src/main/java/dev/dcore/node/internal/coordination/configuration/SettingValues.java",
        "UnknownFields.carry(List.of(stored),",
        "UnknownFields.carry(List.of(),",
        "the setting has lost its discount"),
    EACH_INSTANCE_HAS_ITS_OWN_ELECTION(
        "node/src/main/java/dev/dcore/node/internal/coordination/schedules/ScheduledName.java",
        "store.election(election())",
        "store.election(election() + System.getenv(\"HOSTNAME\"))",
        "two instances lead"),
    NEW_LEADER_SKIPS_THE_TICK_THAT_WAS_DUE(
        "node/src/main/java/dev/dcore/node/internal/coordination/schedules/ScheduledJob.java",
        "historyReadInTerm = currentTerm;",
        "historyReadInTerm = currentTerm;"
            + " if (schedule instanceof Schedule.Cron) { pending = false; return; }",
        "no instance runs the tick");

    final String source;
    final String code;
    final String replacement;
    final String failure;

    Mutant(String source, String code, String replacement, String failure) {
      this.source = source;
      this.code = code;
      this.replacement = replacement;
      this.failure = failure;
    }
  }

  @TempDir private Path classes;

  @ParameterizedTest
  @ValueSource(strings = {"MIXED", "HEAVY"})
  @Tag("soak-only")
  void noFieldJobSettingOrTickIsLost(String faults) throws Exception {
    long seed = Soak.FRESH_SEED;

    assertThat(verdict(seed, faults))
        .as("replay with -Ddcore.seeds.fresh=%d", seed)
        .isEqualTo("seed " + seed + " passes");
  }

  @ParameterizedTest
  @EnumSource
  void aMutantMatchesTheSources(Mutant mutant) throws Exception {
    assertThat(Files.readString(CHECKOUT.resolve(mutant.source))).containsOnlyOnce(mutant.code);
  }

  /// The rollout exposes these bugs even without faults, so no particular seed is needed.
  @ParameterizedTest
  @EnumSource
  @Tag("soak-only")
  void aMutantIsFound(Mutant mutant) throws Exception {
    Path original = CHECKOUT.resolve(mutant.source);
    String source = Files.readString(original);
    Path mutated = classes.resolve(original.getFileName());
    compile(Files.writeString(mutated, source.replace(mutant.code, mutant.replacement)));

    assertThat(verdict(1, "NONE")).contains(mutant.failure);
  }

  private void compile(Path file) {
    String[] words = {"-proc:none", "-cp", CLASS_PATH, "-d", classes.toString(), file.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, words)).isZero();
  }

  /// Runs the rollout, prints its log and returns its verdict.
  private String verdict(long seed, String faults) throws TestbedFailed {
    compile(CHECKOUT.resolve(STARTER + "test/outside/Rollout.java"));
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of(JVM_FLAGS.split(" ")));
    command.addAll(List.of("-cp", classes + File.pathSeparator + CLASS_PATH));
    command.addAll(List.of("Rollout", String.valueOf(seed), faults));
    String log = Child.run(RUN_MAX, command).out();
    IO.print(log);
    return log.substring(log.lastIndexOf("\nseed ") + 1).strip();
  }
}
