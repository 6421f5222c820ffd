package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.patching.Bridge;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adapts Mockito and MockK, whose agents would change the classes of all simulated processes and
/// of the JDK. They get a [ProcessInstrumentation] instead, and Mockito a [HybridMockMaker].
public final class Mocks {
  private static final String PLUGINS = "mockito-extensions/org.mockito.plugins.";
  private static final String MAKER = PLUGINS + "MockMaker";

  /// Mockito 5, the first to inline by default, is also the first to need Java 11.
  private static final int JAVA_11 = 55;

  private Mocks() {}

  /// Returns the file that takes the place of one that selects a plug-in of Mockito, if any.
  static @Nullable URL plugIn(ClassPath path, String resource) {
    boolean isReplaced =
        resource.startsWith(PLUGINS)
            && Carrier.outside(
                () -> resource.equals(MAKER) ? inlines(path) : path.resource(resource) == null);
    return isReplaced ? Carrier.outside(() -> Mocks.class.getResource(resource)) : null;
  }

  /// Whether Mockito would use its inline maker in a plain run.
  private static boolean inlines(ClassPath path) {
    URL chosen = path.resource(MAKER);
    if (chosen == null) {
      ClassPath.ClassFile main = path.find("org.mockito.Mockito");
      return main == null || Preemptible.FILES.parse(main.bytes()).majorVersion() >= JAVA_11;
    }
    try (InputStream in = chosen.openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .anyMatch(it -> it.matches("\\s*(mock-maker-inline|org\\.mockito\\S*\\.Inline).*"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the class file, with calls of the hooks below if it needs any.
  static byte[] patch(String type, byte[] file) {
    return switch (type) {
      case "org.mockito.internal.configuration.plugins.PluginRegistry" -> wrapMaker(file);
      case "net.bytebuddy.agent.Installer" -> replaceGetter(file, "getInstrumentation");
      case "net.bytebuddy.agent.ByteBuddyAgent" -> replaceGetter(file, "doGetInstrumentation");
      default -> file;
    };
  }

  private static byte[] wrapMaker(byte[] file) {
    return ClassFile.of()
        .transformClass(
            ClassFile.of().parse(file),
            ClassTransform.transformingMethodBodies(
                method -> method.methodName().equalsString("<init>"),
                (code, each) -> {
                  if (each instanceof FieldInstruction field
                      && field.opcode() == Opcode.PUTFIELD
                      && field.name().equalsString("mockMaker")) {
                    code.invokestatic(
                            Bridge.TYPE, "mockMaker", MethodTypeDesc.of(CD_Object, CD_Object))
                        .checkcast(field.typeSymbol());
                  }
                  code.with(each);
                }));
  }

  private static byte[] replaceGetter(byte[] file, String name) {
    return MethodBodies.replace(
        file,
        List.of(name),
        (code, method) ->
            code.ldc(method.parent().orElseThrow().thisClass())
                .invokestatic(
                    Bridge.TYPE, "instrumentationOf", MethodTypeDesc.of(CD_Object, CD_Class)));
  }

  /// The hook that receives the maker that Mockito has loaded, and returns the one to use.
  @SuppressWarnings("exports") // The CLI module does not call it.
  public static Object mockMaker(Carrier carrier, Object loaded) {
    return carrier.really(() -> inlines(ClassPath.of(loaded.getClass())))
        ? HybridMockMaker.around(loaded)
        : loaded;
  }

  /// The hook through which Byte Buddy finds its agent installed.
  @SuppressWarnings("exports") // The CLI module does not call it.
  public static Object instrumentationOf(Carrier carrier, Class<?> caller) {
    return carrier.really(() -> ProcessInstrumentation.of((ProcessLoader) caller.getClassLoader()));
  }
}
