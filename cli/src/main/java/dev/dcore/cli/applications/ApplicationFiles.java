package dev.dcore.cli.applications;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.recipes.Supervisor;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.node.Application;
import dev.dcore.sim.service.ClientSetup;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/// Copies, compiles and loads what users pass to `--app`: a JAR, a Java source file, or a directory
/// with sources and resources. In a Maven project, the sources and resources are taken from
/// `src/main`.
///
/// An application runs from a copy in the data directory, so the user can build the next version
/// while it runs. The copy is named `NAME-HASH.jar` or `NAME-HASH/`, where the hash of the content
/// identifies the version.
public final class ApplicationFiles {
  /// The subdirectory of a data directory that holds the application copies.
  public static final String FOLDER = "applications";

  /// The file in which `java.util.ServiceLoader` finds the applications.
  static final String SERVICES = "META-INF/services/" + Application.class.getName();

  private static final int HASH_CHARS = 12;

  /// Maximum number of files in an application. A larger directory, such as a home directory, was
  /// probably passed by mistake.
  private static final int FILES_MAX = 5_000;

  /// A file of the application, with its path relative to the class path root.
  private record InputFile(Path file, String path) {
    boolean isSource() {
      return path.endsWith(".java");
    }
  }

  private ApplicationFiles() {}

  /// Compiles or copies an application into a folder, unless this version is already there.
  ///
  /// @return the copy, or `applicationPath` itself if that is already a copy
  public static Path keep(Path applicationPath, Path folder) throws CommandFailed {
    Path source = applicationPath.toAbsolutePath().normalize();
    if (!Files.exists(source)) {
      throw new CommandFailed("there is no application " + applicationPath);
    }
    String name = source.getFileName().toString();
    if (source.endsWith(Path.of(FOLDER, name))
        && name.matches(".*-[0-9a-f]{" + HASH_CHARS + "}(\\.jar)?")) {
      return source;
    }
    try {
      List<InputFile> inputFiles = inputFiles(source);
      List<Path> sources =
          inputFiles.stream().filter(InputFile::isSource).map(InputFile::file).toList();
      boolean jar = hasExtension(source, ".jar") && Files.isRegularFile(source);
      if (!jar && sources.isEmpty()) {
        throw new CommandFailed(
            applicationPath
                + " is not an application: give a JAR, a Java source or a directory with sources");
      }
      String baseName = name.replaceFirst("\\.[A-Za-z]+$", "");
      Path copy = folder.resolve(baseName + "-" + hash(inputFiles) + (jar ? ".jar" : ""));
      if (Files.notExists(copy)) {
        Files.createDirectories(folder);
        Path stagingDirectory = Files.createTempDirectory(folder, ".new");
        if (jar) {
          Files.copy(source, stagingDirectory.resolve(name));
          PrivateFiles.move(stagingDirectory.resolve(name), copy);
          Files.delete(stagingDirectory);
        } else {
          compile(inputFiles, sources, stagingDirectory);
          PrivateFiles.move(stagingDirectory, copy);
        }
      }
      return copy;
    } catch (IOException e) {
      throw new CommandFailed("the application " + applicationPath + " cannot be read: " + e, e);
    }
  }

  private static boolean hasExtension(Path file, String extension) {
    return file.getFileName().toString().toLowerCase(Locale.ROOT).endsWith(extension);
  }

  private static List<InputFile> inputFiles(Path source) throws IOException, CommandFailed {
    Path project = source.resolve("src/main");
    List<InputFile> inputFiles = new ArrayList<>();
    if (Files.isDirectory(project.resolve("java"))) {
      add(project.resolve("java"), inputFiles);
      if (Files.isDirectory(project.resolve("resources"))) {
        add(project.resolve("resources"), inputFiles);
      }
    } else if (Files.isDirectory(source)) {
      add(source, inputFiles);
    } else {
      inputFiles.add(new InputFile(source, source.getFileName().toString()));
    }
    return inputFiles;
  }

  /// Adds the files below a directory, without hidden ones.
  private static void add(Path root, List<InputFile> inputFiles) throws IOException, CommandFailed {
    try (Stream<Path> files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
      for (Path each : (Iterable<Path>) files.sorted()::iterator) {
        String path = pathIn(root, each);
        if (Files.isRegularFile(each) && !path.startsWith(".") && !path.contains("/.")) {
          inputFiles.add(new InputFile(each, path));
        }
        if (inputFiles.size() > FILES_MAX) {
          throw new CommandFailed(
              root + " has more than " + FILES_MAX + " files: give the application's own folder");
        }
      }
    }
  }

  /// Returns a file's relative path, with slashes on every system.
  private static String pathIn(Path root, Path file) {
    return root.relativize(file).toString().replace('\\', '/');
  }

  private static String hash(List<InputFile> inputFiles) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (InputFile each : inputFiles) {
        byte[] content = Files.readAllBytes(each.file());
        String head = each.path() + " " + content.length + "\n";
        digest.update(head.getBytes(StandardCharsets.UTF_8));
        digest.update(content);
      }
      return HexFormat.of().formatHex(digest.digest()).substring(0, HASH_CHARS);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Compiles the sources, and copies the resources next to the classes.
  private static void compile(List<InputFile> inputFiles, List<Path> sources, Path classes)
      throws IOException, CommandFailed {
    SourceCompiler.compile(sources, classes);
    for (InputFile each : inputFiles) {
      if (!each.isSource()) {
        Path copy = classes.resolve(each.path());
        Files.createDirectories(copy.getParent());
        Files.copy(each.file(), copy);
      }
    }
    Path services = classes.resolve(SERVICES);
    if (Files.notExists(services)) {
      Files.createDirectories(services.getParent());
      Files.writeString(services, String.join("\n", applicationsIn(classes)));
    }
  }

  private static List<String> applicationsIn(Path classes) throws IOException {
    try (URLClassLoader loader = loader(classes)) {
      return types(classes, loader).stream()
          .filter(Application.class::isAssignableFrom)
          .filter(
              type ->
                  Modifier.isPublic(type.getModifiers())
                      && !Modifier.isAbstract(type.getModifiers()))
          .map(Class::getName)
          .toList();
    }
  }

  /// Loads the classes below a directory, without initializing them.
  private static List<Class<?>> types(Path root, ClassLoader loader) throws IOException {
    List<Class<?>> types = new ArrayList<>();
    for (Path file : classFiles(root)) {
      String name = pathIn(root, file).replaceFirst("\\.class$", "").replace('/', '.');
      try {
        Class<?> type = Class.forName(name, false, loader);
        var _ = type.getDeclaredMethods();
        types.add(type);
      } catch (ClassNotFoundException | LinkageError _) {
        // A bundled library may have classes for other Java versions, or optional dependencies.
      }
    }
    return types;
  }

  private static List<Path> classFiles(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(each -> each.toString().endsWith(".class")).sorted().toList();
    }
  }

  private static URLClassLoader loader(Path copy) throws IOException {
    return new URLClassLoader(
        new URL[] {copy.toUri().toURL()}, ApplicationFiles.class.getClassLoader());
  }

  /// What users' files contain.
  ///
  /// @param questions the records that the protocols can be asked
  public record Contents(
      List<Application> applications, List<Service.Factory> services, List<Class<?>> questions) {}

  /// Copies applications and protocols into a data directory and loads them from there. Their
  /// classes stay loaded until the process exits.
  ///
  /// @param nodes the size of the cluster, which a protocol may ask for
  public static Contents load(List<Path> applicationPaths, Path dataDirectory, int nodes)
      throws CommandFailed {
    Contents found = new Contents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Path copy : keepOnly(applicationPaths, dataDirectory)) {
      Contents contents = load(copy, nodes);
      found.applications.addAll(contents.applications);
      found.services.addAll(contents.services);
      found.questions.addAll(contents.questions);
    }
    return found;
  }

  /// Copies applications into a folder, and checks that a node can run them together.
  ///
  /// @return the names of the copies
  public static List<String> check(List<Path> applicationPaths, Path folder, int nodes)
      throws CommandFailed {
    List<String> names = new ArrayList<>();
    for (Path each : applicationPaths) {
      names.add(keep(each, folder).getFileName().toString());
    }
    try {
      var _ = new Supervisor(specs(folder, names, nodes));
    } catch (IllegalArgumentException e) {
      throw new CommandFailed(e.getMessage() + ": name all applications, each with --app", e);
    }
    return names;
  }

  /// Loads the named application copies from `folder`, and returns their specifications.
  static List<ApplicationSpec> specs(Path folder, List<String> copies, int nodes)
      throws CommandFailed {
    List<ApplicationSpec> specs = new ArrayList<>();
    for (String copy : copies) {
      for (Application application : load(folder.resolve(copy), nodes).applications) {
        specs.add(spec(application));
      }
    }
    return specs;
  }

  private static ApplicationSpec spec(Application application) throws CommandFailed {
    try {
      return application.spec();
    } catch (RuntimeException e) {
      throw new CommandFailed(application.getClass().getName() + ": " + e.getMessage(), e);
    }
  }

  private static Contents load(Path copy, int nodes) throws CommandFailed {
    try {
      URLClassLoader loader = loader(copy);
      List<Application> found =
          ServiceLoader.load(Application.class, loader).stream()
              .filter(each -> loader.equals(each.type().getClassLoader()))
              .map(ServiceLoader.Provider::get)
              .toList();
      String name = copy.getFileName().toString().replaceFirst("-[0-9a-f]+(?=(\\.jar)?$)", "");
      List<Class<?>> types = protocolTypes(copy, loader, !found.isEmpty());
      List<Service.Factory> services = Protocols.in(name, types, nodes);
      if (found.isEmpty() && services.isEmpty()) {
        throw new CommandFailed(
            copy.getFileName()
                + " has no application: name a public class that implements "
                + Application.class.getName()
                + " in "
                + SERVICES
                + ", or write a protocol that implements Service");
      }
      List<Class<?>> questions =
          types.stream()
              .filter(it -> it.isRecord() && Question.class.isAssignableFrom(it))
              .toList();
      return new Contents(found, services, questions);
    } catch (IOException | ServiceConfigurationError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CommandFailed(
          "the application " + copy.getFileName() + " cannot be loaded: " + cause, e);
    }
  }

  /// Returns the classes in which to look for a protocol.
  ///
  /// @param isOptional whether to return none if no class names [Service]. That spares an
  ///   application the loading of all its libraries
  private static List<Class<?>> protocolTypes(Path copy, ClassLoader loader, boolean isOptional)
      throws IOException {
    try (FileSystem jar = Files.isDirectory(copy) ? null : FileSystems.newFileSystem(copy)) {
      Path root = jar == null ? copy : jar.getPath("/");
      return isOptional && !namesService(root)
          ? List.of()
          : types(root, loader).stream().filter(it -> loader.equals(it.getClassLoader())).toList();
    } catch (ZipException _) {
      return List.of();
    }
  }

  private static boolean namesService(Path root) throws IOException {
    String name = Service.class.getName().replace('.', '/');
    for (Path file : classFiles(root)) {
      if (!pathIn(root, file).startsWith("dev/dcore/")
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(name)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the clients that the protocol of a cluster starts in its `simulate`.
  ///
  /// @param copies the names of the cluster's copies in `dataDirectory`
  /// @throws CommandFailed if there is no such protocol
  public static ClientSetup clients(Path dataDirectory, List<String> copies, int nodes)
      throws CommandFailed {
    for (String name : copies) {
      Path copy = dataDirectory.resolve(FOLDER).resolve(name);
      try {
        Optional<ClientSetup> found =
            Protocols.clients(protocolTypes(copy, loader(copy), true), nodes);
        if (found.isPresent()) {
          return found.get();
        }
      } catch (IOException | RuntimeException | AssertionError | LinkageError e) {
        throw new CommandFailed("the clients of " + name + " cannot be loaded: " + e, e);
      }
    }
    throw new CommandFailed(
        "the agents run no protocol with clients: start them with `dcore up --app FILE`, where"
            + " the file's simulate calls cluster.clients(…)");
  }

  /// Copies applications into a data directory, and deletes all other copies there.
  private static List<Path> keepOnly(List<Path> applicationPaths, Path dataDirectory)
      throws CommandFailed {
    Path folder = dataDirectory.toAbsolutePath().normalize().resolve(FOLDER);
    List<Path> copies = new ArrayList<>();
    for (Path each : applicationPaths) {
      copies.add(keep(each, folder));
    }
    retain(folder, copies.stream().map(each -> String.valueOf(each.getFileName())).toList());
    return copies;
  }

  /// Deletes the unused copies in a folder.
  ///
  /// @param inUse the names of the copies to keep
  public static void retain(Path folder, Collection<String> inUse) throws CommandFailed {
    if (Files.notExists(folder)) {
      return;
    }
    try (Stream<Path> copies = Files.list(folder)) {
      for (Path copy :
          copies.filter(each -> !inUse.contains(each.getFileName().toString())).toList()) {
        if (Files.isRegularFile(copy)) {
          // Windows cannot delete a JAR that a process has loaded. A later start deletes it.
          boolean _ = copy.toFile().delete();
        } else {
          PrivateFiles.deleteTree(copy);
        }
      }
    } catch (IOException e) {
      throw new CommandFailed("the copies in " + folder + " cannot be deleted: " + e, e);
    }
  }
}
