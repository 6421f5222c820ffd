package dev.dcore.checks.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the launcher and its functions from a shell. Most tests use a fake `java` that only prints
/// its arguments.
@Tag("real-time")
class LauncherTest {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

  private static final String PRELUDE =
      """
      source "$1"
      source "$2/scripts/lock.sh"
      flag_files=$2/cli/src/main/resources/dev/dcore/cli
      """;

  @TempDir private Path directory;

  /// Runs a script and returns its output, once all processes that it started have exited.
  private String run(String script) throws IOException, InterruptedException {
    String launcher = ROOT.resolve("cli/src/dist/bin/dcore").toString();
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", PRELUDE + script, "test", launcher, ROOT.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().remove("JAVA_HOME");
    builder.environment().put("TEST_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("TEST_CLASS_PATH", System.getProperty("java.class.path"));
    Process shell = builder.start();
    String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), said);
    return said.strip();
  }

  /// Creates a fake Java home whose programs print their path and arguments, and returns its path.
  private String java(String name, String version, String... programs) throws IOException {
    Path bin = Files.createDirectories(directory.resolve(name).resolve("bin"));
    for (String program : programs) {
      Files.writeString(bin.resolve(program), "#!/bin/sh\nprintf '%s\\n' \"$0\" \"$@\"\n");
      assertTrue(bin.resolve(program).toFile().setExecutable(true));
    }
    Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return bin.getParent().toRealPath().toString();
  }

  /// Runs a distribution in `my dcore` through two symbolic links, and returns the JVM's command
  /// line.
  private List<String> launch(String line) throws IOException, InterruptedException {
    String archive =
        """
        mkdir -p 'my dcore'/{bin,lib} links
        cp "$1" 'my dcore/bin'
        cp "$flag_files"/*.flags 'my dcore/lib'
        touch 'my dcore'/lib/{a,b}.jar
        ln -s '../my dcore/bin/dcore' links/relative
        ln -s "$PWD/links/relative" dcore
        export DCORE_NO_BUILD=1
        """;
    return run(archive + line).lines().toList();
  }

  @Test
  void aCheckoutPassesOverAJreForTheJdkOnThePath() throws Exception {
    java("jre", "25", "java");
    String jdk = java("jdk", "25.0.1", "java", "javac");

    String home = run("JAVA_HOME=$PWD/jre PATH=$PWD/jdk/bin:$PATH; find_jdk; echo \"$JAVA_HOME\"");

    assertEquals(jdk, home);
  }

  @Test
  void theArchivePassesOverAnOldJavaForTheJreOnThePath() throws Exception {
    java("old", "1.8.0_452", "java", "javac");
    String jre = java("a jre", "25", "java");

    List<String> jvm = launch("JAVA_HOME=$PWD/old PATH=\"$PWD/a jre/bin:$PATH\" ./dcore 'a \"b'");

    Path lib = directory.toRealPath().resolve("my dcore/lib");
    assertEquals(jre + "/bin/java", jvm.getFirst());
    assertEquals(
        List.of("-cp", lib + "/a.jar:" + lib + "/b.jar", "dev.dcore.cli.Main", "a \"b"),
        jvm.subList(jvm.size() - 4, jvm.size()));
  }

  @Test
  void theArchivePrefersItsOwnRuntime() throws Exception {
    java("jdk", "25", "java", "javac");
    String runtime = java("my dcore/runtime", "25", "java");

    assertEquals(runtime + "/bin/java", launch("JAVA_HOME=$PWD/jdk ./dcore version").getFirst());
  }

  @Test
  void aSimulationTakesTheUsersHeapEvenIfItIsSmall() throws Exception {
    java("my dcore/runtime", "25", "java");

    List<String> jvm = launch("DCORE_JVM_FLAGS=-Xmx64m ./dcore sim run Protocol.java");

    assertEquals(List.of("-Xmx64m"), jvm.stream().filter(flag -> flag.startsWith("-Xm")).toList());
  }

  /// Flags must have no spaces or quotes: the JVM splits an argument file at spaces and strips
  /// quotes.
  @Test
  void theLaunchersOfBothSystemsReadTheSameFlags() throws Exception {
    assertEquals(
        "", run("grep -hEv '^(#.*|-[-+:=.,*[:alnum:]]+|)$' \"$flag_files\"/*.flags || true"));
  }

  /// Without jars, AOT training fails, as it would on a runtime that cannot create caches.
  @Test
  void aTrainingIsDueOnlyAfterTheJarsOrJavaHaveChanged() throws Exception {
    String said =
        run(
            """
            lib=$PWD/lib caches=$PWD/cache class_path=$TEST_CLASS_PATH
            state() { if aot_is_fresh; then echo fresh; else echo due; fi; }
            mkdir lib
            ln -s "$TEST_JAVA_HOME" java
            use_java "$PWD/java" java
            read_all_flags
            state
            (train --wait)
            state
            ls cache
            (java_release+=.1; state)
            (JAVA_HOME=$PWD; state)
            touch -t 200001010000 lib
            state
            touch -t 203701010000 lib
            state
            """);

    assertEquals("due\nfresh\ndcore.aot.key\nlock\ntraining.log\ndue\ndue\ndue\ndue", said);
  }

  @Test
  void withoutFlockALockHasOneHolderAndEndsWithIt() throws Exception {
    String said =
        run(
            """
            command() { false; }
            other() { if (try_lock file); then echo free; else echo held; fi; }
            other; other
            try_lock file; other
            unlock file; other
            """);

    assertEquals("free\nfree\nheld\nfree", said);
  }

  @Test
  void anUnwritableLockFailsInsteadOfBlocking() throws Exception {
    String said = run("sleep() { exit 9; }; (wait_for_lock missing/file) || echo $?");

    assertTrue(said.startsWith("dcore: cannot write missing/file") && said.endsWith("\n1"), said);
  }

  @Test
  void anExampleLeavesARunningClusterAlone() throws Exception {
    String said =
        run(
            """
            source "$2/scripts/examples.sh"
            root=$PWD
            printf '#!/bin/sh\\necho "$1" >>calls; [ "$1" = members ]\\n' >dcore
            chmod +x dcore
            touch cluster.json
            (set -e; run_application redis --data-dir .) 2>&1 | cut -d: -f2 &
            wait
            cat calls
            """);

    assertEquals("agents are running in .\nmembers", said);
  }

  @Test
  void mavensOutputIsNotListedAsAnExample() throws Exception {
    String said =
        run(
            """
            source "$2/scripts/examples.sh"
            root=$PWD
            mkdir -p examples/chat examples/target
            echo '# A chat' >examples/chat/README.md
            (run_example target) 2>&1 || true
            """);

    assertEquals("dcore: there is no example target; there are:\nchat       A chat", said);
  }

  @Test
  void asPid1ItForwardsSigtermAndTheExitCode() throws Exception {
    String said =
        run(
            """
            (as_init sh -c 'trap "exit 7" TERM; : >ready; for i in $(seq 600); do sleep 0.1; done') &
            until [[ -e ready ]] || is_over $!; do sleep 0.05; done
            kill -TERM $!
            wait $! || echo $?
            """);

    assertEquals("7", said);
  }

  @Test
  void anExampleRefusesWhatItDoesNotUnderstand() throws Exception {
    for (String example : new String[] {"redis", "queue", "ops", "shop", "ledger"}) {
      String said = run("\"$2/dcore\" example " + example + " --port 16399 || echo $?");

      assertTrue(said.endsWith("not '--port 16399'\n2"), said);
    }
  }
}
