package dev.dcore.cli.applications;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `dcore app new`.
@Command(
    name = "new",
    description = {
      "Creates a project with a starter application.",
      "Run it with `dcore up --app DIRECTORY`; no build is needed."
    })
final class NewCommand implements Callable<Integer> {
  private static final Map<String, String> FILES = files();

  @Mixin private Output output = new Output();

  @Parameters(
      paramLabel = "DIRECTORY",
      description = "The directory to create. The project is named after it.")
  private Path directory = Path.of("");

  /// Maps the path of each generated file to the name of its template. The name is empty for the
  /// `ServiceLoader` file, which needs no template.
  private static Map<String, String> files() {
    Map<String, String> files = new LinkedHashMap<>();
    files.put("README.md", "README.md");
    files.put("pom.xml", "pom.xml");
    files.put("src/main/java/App.java", "App.java");
    files.put("src/main/resources/" + ApplicationFiles.SERVICES, "");
    files.put("src/test/java/AppTest.java", "AppTest.java");
    return files;
  }

  @Override
  public Integer call() throws CommandFailed {
    String name = String.valueOf(directory.toAbsolutePath().normalize().getFileName());
    try {
      MemberName.require("the name of an application", name);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    if (Files.exists(directory)) {
      throw new CommandFailed(directory + " already exists: choose another name");
    }
    try {
      for (Map.Entry<String, String> file : FILES.entrySet()) {
        Path path = directory.resolve(file.getKey());
        Files.createDirectories(path.getParent());
        Files.writeString(path, text(file.getValue(), name));
      }
    } catch (IOException e) {
      throw new CommandFailed(directory + " cannot be written: " + e, e);
    }
    return output.line(
        new JsonObject().with("directory", directory.toString()),
        _ -> "created " + directory + "; run it with: dcore up --app " + directory);
  }

  /// Returns the contents of a generated file.
  ///
  /// @param template the template's name, or "" for the `ServiceLoader` file
  private static String text(String template, String name) throws IOException {
    if (template.isEmpty()) {
      return "App\n";
    }
    String version = NewCommand.class.getPackage().getImplementationVersion();
    try (InputStream in =
        Objects.requireNonNull(NewCommand.class.getResourceAsStream(template + ".txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .replace("@NAME@", name)
          .replace("@VERSION@", version == null ? "(unpackaged)" : version);
    }
  }
}
