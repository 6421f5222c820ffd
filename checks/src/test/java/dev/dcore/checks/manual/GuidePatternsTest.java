package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.guides.Subject;
import dev.dcore.checks.manual.ManualPage.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keeps the guides and their simulated patterns alike. It compares the methods of the product that
/// each side calls, with their parameter types, so an option on one side alone fails.
@Tag("slow")
class GuidePatternsTest {
  /// Their programs show no primitive: `sim membership` checks the first, and the others are about
  /// tests and codecs.
  private static final Set<String> WITHOUT_PATTERN = Set.of("membership", "testing", "values");

  /// These start a node or a client, return a handle, or stage a fault, as the page on locks does
  /// by deleting a lock's keys. The operator's cluster takes their place.
  private static final Pattern SET_UP =
      Pattern.compile(
          "dev/dcore/node/((LocalCluster|NodeBuilder|Node|Dcore)\\.|TextKeyValues\\.bytes"
              + "|KeyValues\\.deleteAll|client/DcoreClient\\.(?!publish)).*");

  /// These inspect a result, or are the JDK's methods on a type of the product.
  private static final Set<String> GENERAL =
      Set.of("close", "code", "equals", "getMessage", "toString");

  private static final Pattern PRODUCT = Pattern.compile("dev/dcore/(kernel|io|node)/.*");

  @TempDir Path directory;

  @Test
  void aPatternMakesEveryCallOfItsPageAndNoneThatThePageOmits() throws IOException {
    Map<String, Set<String>> shown = new TreeMap<>();
    for (ManualPage page : guidesWithPrograms()) {
      shown.put(page.name(), calls(page));
    }
    Map<String, Set<String>> simulated = new TreeMap<>();
    Set<String> wrong = new TreeSet<>();
    for (Subject subject : Subject.values()) {
      Set<String> made = calls(subject.source());
      StringBuilder text = new StringBuilder();
      for (String page : subject.pages()) {
        simulated.computeIfAbsent(page, _ -> new TreeSet<>()).addAll(made);
        text.append(ManualPage.named(page).text());
      }
      made.stream()
          .filter(call -> shown.values().stream().noneMatch(it -> it.contains(call)))
          .filter(call -> !Pattern.compile("\\b" + name(call) + "\\b").matcher(text).find())
          .forEach(call -> wrong.add(subject + " calls " + call + ", unlike " + subject.pages()));
    }
    shown.forEach(
        (page, calls) ->
            calls.stream()
                .filter(call -> !simulated.getOrDefault(page, Set.of()).contains(call))
                .forEach(call -> wrong.add(page + " calls " + call + ", unlike its patterns")));

    assertEquals("", String.join("\n", wrong), "change the package checks.guides with the page");
  }

  private static List<ManualPage> guidesWithPrograms() throws IOException {
    Path guides = ManualPage.ROOT.resolve("docs/guides");
    return ManualPage.all().stream()
        .filter(page -> Files.exists(guides.resolve(page.name() + ".md")))
        .filter(page -> !page.blocks(Kind.JAVA).isEmpty() && !WITHOUT_PATTERN.contains(page.name()))
        .toList();
  }

  private Set<String> calls(ManualPage page) throws IOException {
    Path classes = Files.createDirectory(directory.resolve(page.name()));
    new PagePrograms(page.blocks(Kind.JAVA), classes).close();
    Set<String> calls = new TreeSet<>();
    try (Stream<Path> files = Files.list(classes)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        calls.addAll(calls(Files.readAllBytes(file)));
      }
    }
    return calls;
  }

  private static Set<String> calls(Class<?> pattern) throws IOException {
    Set<String> calls = new TreeSet<>();
    for (Class<?> type : pattern.getNestMembers()) {
      String file = "/" + type.getName().replace('.', '/') + ".class";
      try (InputStream in = type.getResourceAsStream(file)) {
        calls.addAll(calls(in.readAllBytes()));
      }
    }
    return calls;
  }

  private static List<String> calls(byte[] classFile) {
    List<String> calls = new ArrayList<>();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
      if (entry instanceof MemberRefEntry member) {
        String call = member.owner().asInternalName() + "." + member.name() + " " + member.type();
        if (PRODUCT.matcher(call).matches()
            && !SET_UP.matcher(call).matches()
            && !GENERAL.contains(name(call))) {
          calls.add(call.replaceAll("(\\w+/)+", ""));
        }
      }
    }
    return calls;
  }

  private static String name(String call) {
    return call.substring(call.indexOf('.') + 1, call.indexOf(' '));
  }
}
