package dev.dcore.checks.released;

import java.lang.reflect.AccessFlag;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The API that programs can use, as lines of text: one for each type, with all that a program
/// which implements it, switches over it or takes it apart depends on, and one for each member.
///
/// A later release is compatible if it still has each of these lines.
final class PublicApi {
  private final SortedMap<String, Class<?>> types = new TreeMap<>();

  /// @param front types that programs begin with; what their signatures name is part of the API too
  PublicApi(Collection<Class<?>> front) {
    for (Class<?> type : front) {
      if (isVisible(type)) {
        add(type);
        SortedSet<String> named = new TreeSet<>();
        signatures(type).forEach(signature -> addNamed(signature, named));
      }
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Class<?> type : types.values()) {
      lines.add(header(type));
      SortedSet<String> members = new TreeSet<>();
      for (Field field : type.getDeclaredFields()) {
        if (isOpen(type, field.getModifiers()) && !field.isEnumConstant()) {
          members.add(field.toGenericString());
        }
      }
      for (Constructor<?> constructor : type.getDeclaredConstructors()) {
        if (isOpen(type, constructor.getModifiers()) && !constructor.isSynthetic()) {
          members.add(constructor.toGenericString());
        }
      }
      for (Method method : type.getDeclaredMethods()) {
        if (isOpen(type, method.getModifiers()) && !method.isSynthetic()) {
          members.add(method.toGenericString().replace("synchronized ", ""));
        }
      }
      members.forEach(member -> lines.add("  " + member));
    }
    lines.replaceAll(line -> line.replace("dev.dcore.", "").replace("java.lang.", ""));
    return lines;
  }

  private void add(Class<?> type) {
    types.put(type.getName(), type);
  }

  private void addNamed(Type named, SortedSet<String> seen) {
    switch (named) {
      case Class<?> type when type.isArray() -> addNamed(type.getComponentType(), seen);
      case Class<?> type -> {
        if (type.getName().startsWith("dev.dcore.") && isVisible(type)) {
          add(type);
        }
      }
      case ParameterizedType type -> {
        addNamed(type.getRawType(), seen);
        addAll(type.getActualTypeArguments(), seen);
      }
      case GenericArrayType type -> addNamed(type.getGenericComponentType(), seen);
      case WildcardType type -> {
        addAll(type.getUpperBounds(), seen);
        addAll(type.getLowerBounds(), seen);
      }
      case TypeVariable<? extends GenericDeclaration> type -> {
        if (seen.add(type.getGenericDeclaration() + " " + type.getName())) {
          addAll(type.getBounds(), seen);
        }
      }
      default -> throw new AssertionError("no such kind of type: " + named);
    }
  }

  private void addAll(Type[] named, SortedSet<String> seen) {
    for (Type type : named) {
      addNamed(type, seen);
    }
  }

  private static List<Type> signatures(Class<?> type) {
    List<Type> named = new ArrayList<>(Arrays.asList(type.getGenericInterfaces()));
    if (type.getGenericSuperclass() != null) {
      named.add(type.getGenericSuperclass());
    }
    if (type.isSealed()) {
      named.addAll(Arrays.asList(type.getPermittedSubclasses()));
    }
    for (Field field : type.getDeclaredFields()) {
      if (isOpen(type, field.getModifiers())) {
        named.add(field.getGenericType());
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isOpen(type, constructor.getModifiers())) {
        named.addAll(Arrays.asList(constructor.getGenericParameterTypes()));
      }
    }
    for (Method method : type.getDeclaredMethods()) {
      if (isOpen(type, method.getModifiers()) && !method.isSynthetic()) {
        named.add(method.getGenericReturnType());
        named.addAll(Arrays.asList(method.getGenericParameterTypes()));
        named.addAll(Arrays.asList(method.getGenericExceptionTypes()));
      }
    }
    return named;
  }

  private static String header(Class<?> type) {
    StringBuilder line = new StringBuilder(type.toGenericString());
    if (type.isRecord()) {
      line.append(
          Arrays.stream(type.getRecordComponents())
              .map(PublicApi::component)
              .collect(Collectors.joining(", ", "(", ")")));
    }
    if (type.getGenericSuperclass() != null && !type.isRecord() && !type.isEnum()) {
      line.append(" extends ").append(type.getGenericSuperclass().getTypeName());
    }
    append(line, " implements ", names(type.getGenericInterfaces()));
    if (type.isSealed()) {
      append(line, " permits ", names(type.getPermittedSubclasses()));
    } else if (type.isInterface() || type.accessFlags().contains(AccessFlag.ABSTRACT)) {
      append(line, " leaves open ", abstractMethods(type));
    }
    if (type.isEnum()) {
      List<String> constants = new ArrayList<>();
      for (Field field : type.getDeclaredFields()) {
        if (field.isEnumConstant()) {
          constants.add(field.getName());
        }
      }
      append(line, " is one of ", constants);
    }
    return line.toString();
  }

  private static String component(RecordComponent component) {
    return component.getGenericType().getTypeName() + " " + component.getName();
  }

  private static List<String> names(Type[] types) {
    return Arrays.stream(types).map(Type::getTypeName).toList();
  }

  private static List<String> abstractMethods(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toList();
  }

  private static void append(StringBuilder line, String what, List<String> names) {
    if (!names.isEmpty()) {
      line.append(what).append(String.join(", ", names));
    }
  }

  private static boolean isOpen(Class<?> type, int modifiers) {
    return Modifier.isPublic(modifiers)
        || (Modifier.isProtected(modifiers) && !Modifier.isFinal(type.getModifiers()));
  }

  private static boolean isVisible(Class<?> type) {
    for (Class<?> each = type; each != null; each = each.getDeclaringClass()) {
      if (!Modifier.isPublic(each.getModifiers())) {
        return false;
      }
    }
    return !type.isAnonymousClass() && !type.isLocalClass();
  }
}
