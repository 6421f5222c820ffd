package dev.dcore.cli.applications;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles a user's Java sources against the class path of `dcore` itself.
public final class SourceCompiler {
  /// The number of errors to report. The first few usually cause the rest.
  private static final int ERRORS_MAX = 5;

  private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+([\\w.]+)\\s*;");

  private SourceCompiler() {}

  /// Compiles the sources into the directory `classes`.
  ///
  /// @throws CommandFailed if compilation fails. The message gives the file, line and reason of the
  ///   first errors
  public static void compile(List<Path> sources, Path classes) throws CommandFailed {
    compile(sources, classes, List.of());
  }

  /// Compiles a source file, along with any files it depends on in the same source tree, as `java
  /// Shop.java` does.
  ///
  /// @throws CommandFailed if compilation fails. The message gives the file, line and reason of the
  ///   first errors
  public static void compileProgram(Path source, List<Path> libraries, Path classes)
      throws CommandFailed, IOException {
    List<String> options = new ArrayList<>();
    if (!libraries.isEmpty()) {
      Stream<String> entries =
          Stream.concat(libraries.stream().map(Path::toString), Stream.of(classPath()));
      options.addAll(List.of("-cp", entries.collect(Collectors.joining(File.pathSeparator))));
    }
    try {
      // Try without a source path first. Otherwise an unrelated file in the same directory, such as
      // Node.java, could shadow an imported class of that name.
      compile(List.of(source), classes, options);
    } catch (CommandFailed _) {
      options.addAll(List.of("-sourcepath", root(source).toString()));
      compile(List.of(source), classes, options);
    }
  }

  /// Returns the root of the source tree, judging by the file's package.
  private static Path root(Path source) throws IOException, CommandFailed {
    Matcher declared = PACKAGE.matcher(read(source).getCharContent(false));
    Path directory = source.toAbsolutePath().normalize().resolveSibling("");
    String path = declared.find() ? declared.group(1).replace('.', '/') : "";
    return !path.isEmpty() && directory.endsWith(path)
        ? directory.resolve(path.replaceAll("[^/]+", "..")).normalize()
        : directory;
  }

  private static void compile(List<Path> sources, Path classes, List<String> extraOptions)
      throws CommandFailed {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new CommandFailed(
          "compiling Java sources needs a JDK, but "
              + System.getProperty("java.home")
              + " is a JRE: set JAVA_HOME to a JDK 25 or later");
    }
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8)) {
      List<String> options =
          new ArrayList<>(
              List.of(
                  "-d", classes.toString(), "-cp", classPath(), "-proc:none", "-parameters", "-g"));
      options.addAll(extraOptions);
      List<JavaFileObject> texts = new ArrayList<>();
      for (Path each : sources) {
        texts.add(read(each));
      }
      boolean compiled = compiler.getTask(null, files, diagnostics, options, null, texts).call();
      if (!compiled) {
        throw new CommandFailed(describeErrors(diagnostics.getDiagnostics()));
      }
    } catch (IOException e) {
      throw new CommandFailed("the sources cannot be compiled: " + e.getMessage(), e);
    }
  }

  /// Reads a source file. The compiler is not left to do this, because it rejects a byte order
  /// mark.
  private static JavaFileObject read(Path source) throws IOException, CommandFailed {
    String text;
    try {
      text = TypedText.decode(Files.readAllBytes(source));
    } catch (TypedText.NotUtf8 e) {
      throw new CommandFailed(source.getFileName() + ": " + e.getMessage(), e);
    }
    return new SimpleJavaFileObject(source.toUri(), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }

      // As with `java Shop.java`, a public class need not be named after its file.
      @Override
      public boolean isNameCompatible(String simpleName, Kind wanted) {
        return !simpleName.endsWith("-info") || super.isNameCompatible(simpleName, wanted);
      }
    };
  }

  /// Returns the class path of `dcore` itself.
  public static String classPath() {
    return System.getProperty("dcore.classpath", System.getProperty("java.class.path", ""));
  }

  private static String describeErrors(List<Diagnostic<? extends JavaFileObject>> diagnostics) {
    List<String> errors =
        diagnostics.stream()
            .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
            .map(SourceCompiler::text)
            .toList();
    String more =
        errors.size() > ERRORS_MAX ? "; and " + (errors.size() - ERRORS_MAX) + " more errors" : "";
    return String.join("; ", errors.subList(0, Math.min(ERRORS_MAX, errors.size()))) + more;
  }

  private static String text(Diagnostic<? extends JavaFileObject> error) {
    JavaFileObject source = error.getSource();
    String message =
        error.getMessage(Locale.ROOT).lines().map(String::strip).collect(Collectors.joining(", "));
    return source == null
        ? message
        : Path.of(source.toUri()).getFileName() + ":" + error.getLineNumber() + ": " + message;
  }
}
