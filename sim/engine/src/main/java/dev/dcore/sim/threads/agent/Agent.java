package dev.dcore.sim.threads.agent;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/// Obtains this JVM's `Instrumentation` by attaching a minimal Java agent, which just stores the
/// instance in a static field. The agent's jar is generated at run time, so that this works from
/// any class loader, module path or build directory.
public final class Agent {
  private static final String NAME = "DcoreSimulationAgent";
  private static final String FIELD = "instrumentation";
  private static final ClassDesc TYPE = ClassDesc.of(NAME);
  private static final ClassDesc INSTRUMENTATION = ClassDesc.of(Instrumentation.class.getName());

  private static volatile @Nullable Instrumentation attached;

  private Agent() {}

  public static synchronized Instrumentation attach()
      throws IOException, ReflectiveOperationException {
    Path jar = Files.createTempFile("dcore-agent", ".jar");
    jar.toFile().deleteOnExit();
    write(jar);
    try {
      AttachApi.load(jar);
    } catch (IOException | NoClassDefFoundError _) {
      loadByDiagnosticCommand(jar);
    }
    var instrumentation =
        (Instrumentation)
            ClassLoader.getSystemClassLoader().loadClass(NAME).getField(FIELD).get(null);
    attached = instrumentation;
    return instrumentation;
  }

  /// Returns an exception that tells the user why [#attach] failed and what to do about it.
  public static IllegalStateException refused(Throwable e) {
    return new IllegalStateException(
        "the simulator cannot attach its agent to this JVM ("
            + e.getMessage()
            + "): run it on a complete JRE or JDK, with -XX:+EnableDynamicAgentLoading",
        e);
  }

  /// Loads the agent through the Attach API, which needs a JDK and `jdk.attach.allowAttachSelf`.
  /// This is a separate class, so that `Agent` still links on a JRE.
  private static final class AttachApi {
    static void load(Path jar) throws IOException {
      try {
        VirtualMachine self = VirtualMachine.attach(String.valueOf(ProcessHandle.current().pid()));
        try {
          self.loadAgent(jar.toString());
        } finally {
          self.detach();
        }
      } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /// Loads the agent through JMX. This fallback works on a JRE without flags, but starts the
  /// platform MBean server.
  private static void loadByDiagnosticCommand(Path jar) throws IOException {
    try {
      Object answer =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "jvmtiAgentLoad",
                  new Object[] {new String[] {"\"" + jar + "\""}},
                  new String[] {String[].class.getName()});
      String output = String.valueOf(answer).strip();
      if (!output.startsWith("return code: 0")) {
        throw new IOException(output.lines().findFirst().orElse(output));
      }
    } catch (JMException e) {
      throw new IOException("it lacks the diagnostic command JVMTI.agent_load", e);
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
    int publicStatic = ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC;
    MethodTypeDesc main =
        MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String, INSTRUMENTATION);
    return ClassFile.of()
        .build(
            TYPE,
            type ->
                type.withFlags(ClassFile.ACC_PUBLIC)
                    .withField(FIELD, INSTRUMENTATION, publicStatic)
                    .withMethodBody(
                        "agentmain",
                        main,
                        publicStatic,
                        code -> code.aload(1).putstatic(TYPE, FIELD, INSTRUMENTATION).return_()));
  }

  /// Opens the package of `type` to the simulator's module.
  public static void open(Class<?> type) {
    if (!type.getModule().isOpen(type.getPackageName(), Agent.class.getModule())) {
      Objects.requireNonNull(attached)
          .redefineModule(
              type.getModule(),
              Collections.emptySet(),
              Collections.emptyMap(),
              toOwnModule(type.getPackageName()),
              Collections.emptySet(),
              Collections.emptyMap());
    }
  }

  /// Maps each package to the simulator's module, in the form that `redefineModule` expects for
  /// exports and opens.
  public static Map<String, Set<Module>> toOwnModule(String... packages) {
    Map<String, Set<Module>> targetsByPackage = new TreeMap<>();
    for (String name : packages) {
      targetsByPackage.put(name, Collections.singleton(Agent.class.getModule()));
    }
    return targetsByPackage;
  }

  /// Adds a jar to the boot loader, unless that already has one of its classes.
  ///
  /// @return whether it was added
  public static synchronized boolean addToBootLoader(String sampleClass, byte[] jar) {
    try {
      Class.forName(sampleClass, false, null);
      return false;
    } catch (ClassNotFoundException _) {
      // It is needed.
    }
    try {
      Path copy = Files.write(Files.createTempFile("dcore-boot", ".jar"), jar);
      copy.toFile().deleteOnExit();
      try (JarFile file = new JarFile(copy.toFile())) {
        Objects.requireNonNull(attached).appendToBootstrapClassLoaderSearch(file);
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Gives a class new code, or that of its definition if `code` is null.
  ///
  /// @return the file from which the class was defined
  @SuppressWarnings("ReferenceEquality") // Classes are compared by identity.
  public static byte[] replace(Class<?> type, byte @Nullable [] code) {
    Instrumentation instrumentation = Objects.requireNonNull(attached);
    AtomicReference<byte[]> original = new AtomicReference<>(new byte[0]);
    ClassFileTransformer once =
        new ClassFileTransformer() {
          @Override
          public byte @Nullable [] transform(
              ClassLoader loader,
              String name,
              Class<?> changed,
              ProtectionDomain domain,
              byte[] file) {
            if (changed != type) {
              return null;
            }
            original.set(file);
            return code;
          }
        };
    instrumentation.addTransformer(once, true);
    try {
      instrumentation.retransformClasses(type);
    } catch (UnmodifiableClassException e) {
      throw new IllegalArgumentException(e);
    } finally {
      instrumentation.removeTransformer(once);
    }
    return Objects.requireNonNull(original.get());
  }

  /// Retransforms the classes. The JVM rejects the whole batch if one class has failed to link or
  /// initialize. This method then bisects the batch to find and skip that class, which could never
  /// run anyway.
  public static void retransform(Instrumentation instrumentation, Class<?>... types)
      throws UnmodifiableClassException {
    try {
      instrumentation.retransformClasses(types);
    } catch (LinkageError | InternalError e) {
      if (types.length > 1) {
        retransform(instrumentation, Arrays.copyOfRange(types, 0, types.length / 2));
        retransform(instrumentation, Arrays.copyOfRange(types, types.length / 2, types.length));
      } else if (types[0].getClassLoader() == null) {
        throw new LinkageError(e.toString(), e);
      }
    }
  }
}
