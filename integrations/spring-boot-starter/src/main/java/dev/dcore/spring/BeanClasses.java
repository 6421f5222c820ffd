package dev.dcore.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;

/// Predicts the concrete class of a bean whose definition names only a supertype, so that
/// [HandlerBeans] can look for annotated methods. Creating every such bean to see its class would
/// defeat lazy initialization. Not thread-safe.
final class BeanClasses {
  private final ConfigurableListableBeanFactory beans;

  /// A cache of the classes that match each resource pattern.
  private final Map<String, List<Class<?>>> scanned = new HashMap<>();

  BeanClasses(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /// Returns the subtypes of `declared` that a factory method might return. It scans the method's
  /// bytecode for constructor calls, and for the return types of other calls.
  List<Class<?>> possibleResultTypes(Method factory, Class<?> declared) {
    List<Class<?>> candidates = new ArrayList<>();
    MethodVisitor calls =
        new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public void visitMethodInsn(
              int opcode, String owner, String name, String descriptor, boolean onInterface) {
            boolean constructs = name.equals("<init>");
            Type result = constructs ? Type.getObjectType(owner) : Type.getReturnType(descriptor);
            load(result.getClassName())
                .filter(each -> declared.isAssignableFrom(each) && (constructs || each != declared))
                .forEach(candidates::add);
          }
        };
    ClassVisitor methods =
        new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return name.equals(factory.getName()) ? calls : null;
          }
        };
    Class<?> owner = factory.getDeclaringClass();
    try (InputStream in = owner.getResourceAsStream(ClassUtils.getClassFileName(owner))) {
      if (in != null) {
        new ClassReader(in).accept(methods, ClassReader.SKIP_DEBUG);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return candidates;
  }

  /// Scans for subtypes of `declared` in its own package, the factory's package and the
  /// application's packages. `@Component` classes are left out, because they are separate beans.
  List<Class<?>> subtypes(Class<?> declared, Class<?> factory) {
    Set<String> patterns = new LinkedHashSet<>();
    patterns.add(ClassUtils.addResourcePathToPackagePath(declared, "*.class"));
    patterns.add(ClassUtils.addResourcePathToPackagePath(factory, "*.class"));
    if (AutoConfigurationPackages.has(beans)) {
      AutoConfigurationPackages.get(beans)
          .forEach(name -> patterns.add(name.replace('.', '/') + "/**/*.class"));
    }
    return patterns.stream()
        .flatMap(pattern -> scanned.computeIfAbsent(pattern, this::scan).stream())
        .filter(declared::isAssignableFrom)
        .filter(each -> !AnnotatedElementUtils.hasAnnotation(each, Component.class))
        .toList();
  }

  private List<Class<?>> scan(String pattern) {
    List<Class<?>> classes = new ArrayList<>();
    var resources = new PathMatchingResourcePatternResolver(beans.getBeanClassLoader());
    try {
      for (Resource file : resources.getResources("classpath*:" + pattern)) {
        String name = new ClassReader(file.getContentAsByteArray()).getClassName();
        load(name.replace('/', '.')).forEach(classes::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return classes;
  }

  private Stream<Class<?>> load(String name) {
    try {
      return Stream.of(ClassUtils.forName(name, beans.getBeanClassLoader()));
    } catch (ClassNotFoundException | LinkageError _) {
      return Stream.empty(); // No bean can have this class.
    }
  }
}
