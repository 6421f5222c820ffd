package dev.dcore.checks.architecture;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.annotations.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// The declarations of exported types, with their API annotations and doc comments. Each check
/// returns one message per violation.
final class MarkedApi {
  private static final String BASE = "dev.dcore.";
  private static final Pattern OWN_TYPE = Pattern.compile("dev\\.dcore(\\.[a-z]+)+(\\.[A-Z]\\w*)+");
  private static final Pattern WHOLE_PACKAGE = Pattern.compile("import (dev\\.dcore[a-z.]+)\\*;");
  private static final Pattern NOT_CODE = Pattern.compile("//.*|\"(?:\\\\.|[^\"\\\\\n])*+\"");
  private static final Pattern NAME = Pattern.compile("(?<![\\w.])[A-Z]\\w*(\\.[A-Z]\\w*)*");

  private final Elements elements;
  private final Trees trees;

  /// The public types, nested ones included, by canonical name.
  private final Map<String, TypeElement> types = new TreeMap<>();

  /// Reads declarations only. Types of frameworks that are not on the class path stay unresolved.
  ///
  /// @param sources the text of each file, by its path
  MarkedApi(Map<String, String> sources) {
    List<JavaFileObject> files = new ArrayList<>();
    sources.forEach(
        (path, text) -> files.add(SimpleJavaFileObject.forSource(URI.create("/" + path), text)));
    JavacTask javac =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, _ -> {}, List.of("-proc:none"), null, files);
    elements = javac.getElements();
    trees = Trees.instance(javac);
    try {
      Iterable<? extends CompilationUnitTree> parsed = javac.parse();
      // The first look-up makes javac resolve all declarations.
      elements.getTypeElement("java.lang.Object");
      for (CompilationUnitTree file : parsed) {
        file.getTypeDecls().forEach(type -> add(trees.getElement(TreePath.getPath(file, type))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(Element element) {
    if (element instanceof TypeElement type && isAccessible(type)) {
      types.put(type.toString(), type);
      type.getEnclosedElements().forEach(this::add);
    }
  }

  /// The names of the types that programs may use.
  private List<String> apiTypes() {
    return types.keySet().stream().filter(this::isApi).toList();
  }

  /// Top-level types that do not have exactly one API annotation.
  List<String> unmarked() {
    return types.values().stream()
        .filter(type -> !isMember(type))
        .filter(
            type ->
                Stream.of(Api.class, ExtensionPoint.class, Internal.class)
                        .filter(mark -> type.getAnnotation(mark) != null)
                        .count()
                    != 1)
        .map(type -> type + " needs exactly one of @Api, @ExtensionPoint and @Internal")
        .toList();
  }

  /// Members that have only one of the `@Internal` annotation and the `@hidden` doc tag.
  List<String> wronglyHidden() {
    return members()
        .filter(each -> isInternal(each) != comment(each).contains("@hidden"))
        .map(each -> name(each) + " needs both @Internal and the doc tag @hidden, or neither")
        .toList();
  }

  /// Parts of the API without a doc comment.
  ///
  /// An override inherits its comment. The comment of a record covers its components and its
  /// canonical constructor, and that of an enum covers its constants.
  List<String> undocumented() {
    return api()
        .filter(each -> comment(each).isBlank() && trees.getTree(each) != null)
        .filter(each -> each.getAnnotation(Override.class) == null)
        .filter(each -> each.getKind() != ElementKind.ENUM_CONSTANT)
        .filter(
            each -> !(each instanceof ExecutableElement it && elements.isCanonicalConstructor(it)))
        .map(each -> name(each) + " needs a doc comment")
        .toList();
  }

  /// The API elements whose signatures refer to an internal type.
  List<String> leaks() {
    List<String> leaks = new ArrayList<>();
    for (Element each : api().toList()) {
      matches(OWN_TYPE, signature(each))
          .filter(named -> !isApi(named))
          .distinct()
          .forEach(named -> leaks.add(name(each) + " names the internal " + named));
    }
    return leaks;
  }

  private static String signature(Element element) {
    return switch (element) {
      case TypeElement type -> type.getSuperclass() + " " + type.getInterfaces();
      case ExecutableElement method -> method.asType() + " " + method.getThrownTypes();
      default -> element.asType().toString();
    };
  }

  /// The internal types that a program imports or refers to, including through wildcard imports.
  List<String> internalsUsedBy(String program) {
    String code = NOT_CODE.matcher(program).replaceAll("");
    List<String> named = new ArrayList<>(matches(OWN_TYPE, code).toList());
    for (MatchResult imported : WHOLE_PACKAGE.matcher(code).results().toList()) {
      matches(NAME, code)
          .filter(name -> types.containsKey(imported.group(1) + name) && !isShadowed(name, code))
          .forEach(name -> named.add(imported.group(1) + name));
    }
    return named.stream().filter(name -> !isApi(withoutConstant(name))).distinct().toList();
  }

  private static boolean isShadowed(String name, String code) {
    String declaration = "((class|record|interface|enum) |import [\\w.]+\\.)" + name + "\\b";
    return Pattern.compile(declaration).matcher(code).find();
  }

  private static String withoutConstant(String name) {
    return name.replaceFirst("(\\.[A-Z]\\w*)\\.[A-Z_0-9]+$", "$1");
  }

  /// The types that programs may use, and their members that are not internal.
  private Stream<Element> api() {
    Stream<TypeElement> outermost =
        apiTypes().stream().map(types::get).filter(type -> !isMember(type));
    return Stream.concat(outermost, members().filter(each -> !isInternal(each)));
  }

  /// The accessible members and nested types of the types that programs may use.
  private Stream<Element> members() {
    return apiTypes().stream()
        .<Element>flatMap(type -> types.get(type).getEnclosedElements().stream())
        .filter(each -> isAccessible(each) && each.getKind() != ElementKind.RECORD_COMPONENT);
  }

  private boolean isApi(String name) {
    TypeElement type = types.get(name);
    return type != null
        && !isInternal(type)
        && (!isMember(type) || isApi(type.getEnclosingElement().toString()));
  }

  private String comment(Element element) {
    String comment = elements.getDocComment(element);
    return comment == null ? "" : comment;
  }

  private static boolean isInternal(Element element) {
    return element.getAnnotation(Internal.class) != null;
  }

  private static boolean isMember(Element element) {
    return element.getEnclosingElement() instanceof TypeElement;
  }

  private static boolean isAccessible(Element element) {
    Set<Modifier> modifiers = element.getModifiers();
    return modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
  }

  private static String name(Element element) {
    return local(
        element instanceof TypeElement
            ? element.toString()
            : element.getEnclosingElement() + "." + element.getSimpleName());
  }

  private static String local(String name) {
    return name.substring(BASE.length());
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }
}
