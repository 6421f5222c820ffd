package dev.dcore.sim.threads;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// Gets this JVM's `Instrumentation`, by attaching an agent that only stores it. The agent is
/// generated, so that this works from any class loader, module path or build directory.
final class Agent {
  private static final String NAME = "DcoreSimulationAgent";
  private static final String FIELD = "instrumentation";
  private static final ClassDesc TYPE = ClassDesc.of(NAME);
  private static final ClassDesc INSTRUMENTATION = ClassDesc.of(Instrumentation.class.getName());

  /// A JVM attaches to itself only with a flag. Without it, another one runs this.
  private static final String ATTACHER =
      """
      void main(String[] words) throws Exception {
        com.sun.tools.attach.VirtualMachine.attach(words[0]).loadAgent(words[1]);
      }
      """;

  private Agent() {}

  static synchronized Instrumentation attach()
      throws IOException, ReflectiveOperationException, InterruptedException {
    Path jar = Files.createTempFile("dcore-agent", ".jar");
    jar.toFile().deleteOnExit();
    write(jar);
    String pid = String.valueOf(ProcessHandle.current().pid());
    try {
      VirtualMachine self = VirtualMachine.attach(pid);
      try {
        self.loadAgent(jar.toString());
      } finally {
        self.detach();
      }
    } catch (IOException | AttachNotSupportedException _) {
      attachFromOutside(pid, jar);
    } catch (AgentLoadException | AgentInitializationException e) {
      throw new IOException(e.getMessage(), e);
    }
    return (Instrumentation)
        ClassLoader.getSystemClassLoader().loadClass(NAME).getField(FIELD).get(null);
  }

  /// Explains why [#attach] has failed.
  static IllegalStateException refused(Throwable e) {
    return new IllegalStateException(
        "the simulator cannot attach its agent to this JVM ("
            + e.getMessage()
            + "): run it on a JDK, with -XX:+EnableDynamicAgentLoading"
            + " -Djdk.attach.allowAttachSelf=true",
        e);
  }

  private static void attachFromOutside(String pid, Path jar)
      throws IOException, InterruptedException {
    Path source = Files.writeString(Files.createTempFile("DcoreAttach", ".java"), ATTACHER);
    try {
      Path java = Path.of(System.getProperty("java.home"), "bin", "java");
      Process attacher =
          new ProcessBuilder(java.toString(), source.toString(), pid, jar.toString())
              .redirectErrorStream(true)
              .start();
      String said = new String(attacher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (attacher.waitFor() != 0) {
        throw new IOException(
            said.lines().filter(line -> line.contains("Exception")).findFirst().orElse(said));
      }
    } finally {
      Files.delete(source);
    }
  }

  private static void write(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue("Agent-Class", NAME);
    attributes.putValue("Can-Retransform-Classes", "true");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      out.putNextEntry(new JarEntry(NAME + ".class"));
      out.write(agentClass());
    }
  }

  private static byte[] agentClass() {
    int shared = ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC;
    MethodTypeDesc main =
        MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String, INSTRUMENTATION);
    return ClassFile.of()
        .build(
            TYPE,
            type ->
                type.withFlags(ClassFile.ACC_PUBLIC)
                    .withField(FIELD, INSTRUMENTATION, shared)
                    .withMethodBody(
                        "agentmain",
                        main,
                        shared,
                        code -> code.aload(1).putstatic(TYPE, FIELD, INSTRUMENTATION).return_()));
  }
}
