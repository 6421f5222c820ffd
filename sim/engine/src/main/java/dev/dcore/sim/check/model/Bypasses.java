package dev.dcore.sim.check.model;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDescs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds *bypasses*: bytecode instructions with which a protocol reaches the outside world directly
/// instead of through its `Host`, the interface that the model checker controls.
///
/// A bypass can make the verdict wrong in two ways. If a step uses a real clock, a random generator
/// or a thread, it has outcomes that the checker never explores. If it keeps state outside the
/// heap, that state leaks between runs.
final class Bypasses {
  /// A category of bypass, with advice on what to do instead.
  ///
  /// @param calls a pattern for the offending JDK methods. It is matched against the simple class
  ///   name, method name and descriptor, as in `System.nanoTime()J`.
  private record Kind(String advice, Pattern calls) {
    Kind(String advice, String... calls) {
      this(advice, Pattern.compile(String.join("|", calls)));
    }
  }

  private static final List<Kind> KINDS =
      List.of(
          new Kind(
              "take the time from the host",
              "System\\.(nanoTime|currentTimeMillis)\\(",
              "\\w+\\.(now|dateNow)\\((?!Ljava/time/Clock;)",
              "(Clock|InstantSource)\\.(system\\w*|tick(Millis|Seconds|Minutes))\\(",
              "\\w*Calendar\\.getInstance\\(",
              "Date\\.<init>\\(\\)",
              "GregorianCalendar\\.<init>\\((?!I)",
              "RuntimeMXBean\\.getUptime\\("),
          new Kind(
              "take random numbers from the host",
              "(Strict)?Math\\.random\\(",
              "UUID\\.randomUUID\\(",
              "(ThreadLocal|Secure)Random\\.",
              "(Splittable)?Random\\.<init>\\(\\)",
              "RandomGenerator(\\$\\w+)?\\.(of|getDefault)\\(",
              "RandomGeneratorFactory\\.create\\(\\)",
              "Collections\\.shuffle\\(Ljava/util/List;\\)",
              "Key(Pair)?Generator\\.gen"),
          new Kind(
              "use the host's timers instead of threads",
              "Thread\\.(<init>|start\\w*|of\\w+|sleep)\\(",
              "TimeUnit\\.sleep\\(",
              "(Executors|ForkJoinPool|Timer|\\w*ThreadPoolExecutor|StructuredTaskScope)\\.",
              "CompletableFuture\\.(\\w+Async|\\w+Timeout|delayedExecutor)\\("),
          new Kind("fail with an exception", "(System|Runtime)\\.(exit|halt)\\("),
          new Kind(
              "keep state in a field of the service",
              "System\\.((set|clear)Property|[gs]etProperties)\\(",
              "(Locale|TimeZone)\\.setDefault\\(",
              "Preferences\\."),
          new Kind(
              "keep durable state in the host's values and keys",
              "Files\\.(write|create|delete|move|copy|set|new(Output|BufferedWriter|ByteChannel))",
              "File\\.(create|delete|mkdir|renameTo|set)",
              "(FileOutputStream|FileWriter|RandomAccessFile)\\.<init>",
              "Print(Stream|Writer)\\.<init>\\(Ljava/(lang/String|io/File);",
              "\\w*FileChannel\\.open\\("),
          new Kind(
              "communicate through the host's channels",
              "(Server|Datagram|Multicast)?Socket\\.<init>",
              "\\w*(Socket|Datagram)Channel\\.open\\(",
              "\\w*SocketFactory\\.create",
              "URL\\.(open\\w+|getContent)\\(",
              "HttpClient\\.(new|send)",
              "Https?Server\\.create",
              "(ProcessBuilder\\.start|Runtime\\.exec)"));

  private static final Pattern JDK = Pattern.compile("javax?/|com/sun/net/");

  /// Matches the clock methods in any class of `java.lang`, not only `System`. The simulator's Java
  /// agent may have redirected the calls to its own class in that package.
  private static final Pattern CLOCKS =
      Pattern.compile("java/lang/\\w+\\.(nanoTime|currentTimeMillis)\\(\\)J");

  private record Bypass(String name, String advice) {}

  /// The static fields whose initializers bypass the host.
  private final Map<String, Bypass> fields = new TreeMap<>();

  private Bypasses() {}

  /// Creates a detector for a protocol, and scans the protocol's static initializers.
  ///
  /// @param classes all classes of the protocol
  static Bypasses scan(List<ClassModel> classes) {
    Map<String, MethodModel> methods = new TreeMap<>();
    for (ClassModel type : classes) {
      String owner = type.thisClass().asInternalName();
      type.methods()
          .forEach(it -> methods.put(owner + "." + it.methodName() + it.methodType(), it));
    }
    Bypasses bypasses = new Bypasses();
    methods.values().stream()
        .filter(method -> method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME))
        .forEach(initializer -> bypasses.addFields(initializer, methods));
    return bypasses;
  }

  /// Records the static fields that are initialized from a bypass. Each bypass is attributed to the
  /// next field that the initializer assigns.
  private void addFields(MethodModel initializer, Map<String, MethodModel> methods) {
    Optional<Bypass> pending = Optional.empty();
    for (CodeElement element : code(initializer).toList()) {
      if (element instanceof FieldInstruction write && write.opcode() == Opcode.PUTSTATIC) {
        if (!Shape.isLogger(write.typeSymbol())) {
          pending.ifPresent(call -> fields.put(key(write.field()), call));
        }
        pending = Optional.empty();
      } else if (pending.isEmpty()) {
        pending = findTransitively(element, methods, new TreeSet<>());
      }
    }
  }

  /// Returns the bypass at this instruction, following calls into the protocol's own methods.
  private Optional<Bypass> findTransitively(
      CodeElement element, Map<String, MethodModel> methods, Set<String> seen) {
    if (element instanceof InvokeInstruction call && seen.add(key(call.method()))) {
      MethodModel callee = methods.get(key(call.method()));
      if (callee != null) {
        return code(callee)
            .flatMap(each -> findTransitively(each, methods, seen).stream())
            .findFirst();
      }
    }
    return findBypass(element);
  }

  boolean occurIn(ClassModel type) {
    return type.methods().stream().flatMap(Bypasses::code).anyMatch(it -> describe(it).isPresent());
  }

  /// If this instruction is a bypass, returns its name and advice on what to use instead.
  Optional<String> describe(CodeElement element) {
    String field =
        element instanceof FieldInstruction read
            ? ", which initializes " + simpleOwner(read.field()) + "." + read.name()
            : "";
    return findBypass(element).map(call -> call.name + field + ": " + call.advice);
  }

  private Optional<Bypass> findBypass(CodeElement element) {
    return switch (element) {
      case InvokeInstruction call -> findBypass(call.method());
      case InvokeDynamicInstruction site ->
          site.invokedynamic().bootstrap().arguments().stream()
              .flatMap(
                  argument ->
                      argument instanceof MethodHandleEntry handle
                          ? findBypass(handle.reference()).stream()
                          : Stream.empty())
              .findFirst();
      case FieldInstruction read when read.opcode() == Opcode.GETSTATIC ->
          Optional.ofNullable(fields.get(key(read.field())));
      default -> Optional.empty();
    };
  }

  private static Optional<Bypass> findBypass(MemberRefEntry method) {
    String key = key(method);
    if (!JDK.matcher(key).lookingAt()) {
      return Optional.empty();
    }
    String type = CLOCKS.matcher(key).matches() ? "System" : simpleOwner(method);
    String name = type + "." + method.name();
    String signature = name + method.type();
    String displayName = method.name().equalsString(ConstantDescs.INIT_NAME) ? "new " + type : name;
    return KINDS.stream()
        .filter(kind -> kind.calls.matcher(signature).lookingAt())
        .findFirst()
        .map(kind -> new Bypass(displayName, kind.advice));
  }

  private static Stream<CodeElement> code(MethodModel method) {
    return method.code().stream().flatMap(code -> code.elementStream());
  }

  private static String key(MemberRefEntry member) {
    return member.owner().asInternalName() + "." + member.name() + member.type();
  }

  private static String simpleOwner(MemberRefEntry member) {
    String name = member.owner().asInternalName();
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
