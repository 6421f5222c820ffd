package dev.dcore.kernel.released;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks the source and binary compatibility of a set of types.
///
/// A release promises facts about each type: its kind, supertypes, record components and members,
/// and the methods that a subtype must implement. A later version keeps a promise if it offers the
/// same fact, directly or through inheritance. It may add enum constants and permitted subtypes. A
/// final class may become abstract if it has no public constructor.
public final class PublicApi {
  private static final String EXTENSIBLE = "can be extended";
  private static final String ABSTRACT = "requires ";
  private static final String EXTENDS = "extends ";
  private static final Pattern OWN_PREFIX =
      Pattern.compile("dev\\.dcore\\.|java\\.lang\\.(?=[A-Z])");

  /// Supertypes that follow from other facts.
  private static final List<Class<?>> IMPLIED = List.of(Object.class, Record.class, Enum.class);

  private static final List<String> OF_EVERY_RECORD =
      List.of("boolean equals(Object)", "int hashCode()", "String toString()");

  private final Map<String, Class<?>> types = new TreeMap<>();

  /// @param exported all classes in the exported packages, including non-public classes
  public PublicApi(Collection<Class<?>> exported) {
    exported.stream().filter(PublicApi::isVisible).forEach(type -> types.put(name(type), type));
  }

  /// Returns the promises that releasing these types would make.
  public Promises promises() {
    Promises promises = new Promises();
    types.forEach(
        (name, type) -> {
          promises.addAll(name, shape(type));
          List<Class<?>> owners =
              ancestry(type).stream()
                  .filter(each -> each == type || !makesOwnPromises(each, type))
                  .toList();
          owners.stream()
              .flatMap(PublicApi::supertypes)
              .filter(each -> isVisible(raw(each)) && !IMPLIED.contains(raw(each)))
              .forEach(each -> promises.add(name, EXTENDS + name(each)));
          members(type)
              .filter(member -> owners.contains(member.getDeclaringClass()))
              .map(member -> describe(member, type))
              .filter(fact -> !type.isRecord() || !OF_EVERY_RECORD.contains(fact))
              .forEach(fact -> promises.add(name, fact));
          promises.addAll(name, abstractMethods(type));
        });
    return promises;
  }

  /// Returns the released promises that these types break, formatted as `TYPE: FACT`.
  public List<String> breaks(Promises released) {
    List<String> breaks = new ArrayList<>();
    for (String name : released.subjects()) {
      Class<?> type = types.get(name);
      if (type == null) {
        breaks.add(name + ": is exported");
        continue;
      }
      Set<String> promised = released.of(name);
      Set<String> offered = offers(type);
      promised.stream()
          .filter(fact -> !fact.startsWith(ABSTRACT) && !offered.contains(fact))
          .forEach(fact -> breaks.add(name + ": " + fact));
      if (promised.contains(EXTENSIBLE)) {
        abstractMethods(type).stream()
            .filter(fact -> !promised.contains(fact))
            .forEach(fact -> breaks.add(name + ": never " + fact));
        brokenOverrides(type, withInherited(released, name))
            .forEach(fact -> breaks.add(name + ": never " + fact));
      }
    }
    return breaks;
  }

  /// Returns whether the supertype's own promises cover what `type` inherits from it. They do not
  /// if programs can extend `type` but not its superclass.
  private static boolean makesOwnPromises(Class<?> supertype, Class<?> type) {
    return isVisible(supertype)
        && (supertype.isInterface() || isExtensible(supertype) || !isExtensible(type));
  }

  private static Set<String> withInherited(Promises released, String name) {
    Set<String> facts = released.of(name);
    for (String fact : released.of(name)) {
      if (fact.startsWith(EXTENDS)) {
        facts.addAll(withInherited(released, fact.split("[ <]", -1)[1]));
      }
    }
    return facts;
  }

  /// Returns the changes that break an override in an already compiled subtype. The JVM refuses to
  /// load a class that overrides a final method, and does not dispatch to an override whose return
  /// type is wider than the current method's.
  private static SortedSet<String> brokenOverrides(Class<?> type, Set<String> promised) {
    SortedSet<String> facts = new TreeSet<>();
    methods(type)
        .filter(each -> isAccessible(each) && !Modifier.isStatic(each.getModifiers()))
        .filter(each -> each.getDeclaringClass().getClassLoader() != null)
        .filter(each -> !promised.contains(describe(each, type)))
        .forEach(
            method -> {
              for (Method inherited : overriddenBy(method)) {
                if (Modifier.isFinal(method.getModifiers())) {
                  facts.add("forbids overriding " + erased(method));
                } else if (inherited.getReturnType() != method.getReturnType()
                    && promised.contains(describe(inherited, type))) {
                  facts.add("narrows " + erased(method));
                }
              }
            });
    return facts;
  }

  private static Set<String> offers(Class<?> type) {
    Set<String> offered = new TreeSet<>(shape(type));
    ancestry(type).stream()
        .flatMap(PublicApi::supertypes)
        .forEach(each -> offered.add(EXTENDS + name(each)));
    members(type)
        .map(member -> describe(member, type))
        .forEach(
            fact -> {
              // Dropping `final` or changing an array parameter to varargs is compatible.
              for (String form : List.of(fact, fact.replace("...)", "[])"))) {
                offered.add(form);
                offered.add("final " + form);
              }
            });
    return offered;
  }

  private static List<String> shape(Class<?> type) {
    List<String> facts = new ArrayList<>();
    facts.add("is " + kind(type) + parameters(type.getTypeParameters()));
    if (type.isRecord()) {
      // Record patterns depend on the components.
      facts.add(
          Arrays.stream(type.getRecordComponents())
              .map(each -> name(each.getGenericType()) + " " + each.getName())
              .collect(joining(", ", "has the components (", ")")));
    }
    if (type.isSealed() && !type.isEnum()) {
      // A switch without a default relies on the type being sealed.
      facts.add("is sealed");
    }
    if (isExtensible(type)) {
      facts.add(EXTENSIBLE);
    }
    if (!Modifier.isAbstract(type.getModifiers()) && constructors(type).findAny().isPresent()) {
      facts.add("can be instantiated");
    }
    return facts;
  }

  private static String kind(Class<?> type) {
    if (type.isInterface()) {
      return type.isAnnotation() ? "an annotation" : "an interface";
    }
    return type.isEnum() ? "an enum" : "a class";
  }

  private static boolean isExtensible(Class<?> type) {
    return !type.isSealed()
        && !Modifier.isFinal(type.getModifiers())
        && (type.isInterface() || constructors(type).findAny().isPresent());
  }

  /// Returns the methods that a subtype must implement or, for an annotation, the elements that
  /// have no default.
  private static SortedSet<String> abstractMethods(Class<?> type) {
    SortedSet<String> facts = new TreeSet<>();
    if (isExtensible(type)) {
      methods(type)
          .filter(each -> Modifier.isAbstract(each.getModifiers()))
          .filter(each -> each.getDefaultValue() == null)
          .forEach(each -> facts.add(ABSTRACT + erased(each)));
    }
    return facts;
  }

  /// Returns the members that a program can access, including inherited members.
  private static Stream<Member> members(Class<?> type) {
    // Even a private field hides supertype fields of the same name.
    Set<String> names = new TreeSet<>();
    Stream<Field> fields =
        ancestry(type).stream()
            .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
            .filter(each -> names.add(each.getName()));
    Stream<Method> methods = methods(type).map(each -> each.isBridge() ? overridden(each) : each);
    return Stream.<Stream<? extends Member>>of(constructors(type), fields, methods)
        .<Member>flatMap(each -> each)
        .filter(PublicApi::isAccessible)
        .filter(each -> Modifier.isPublic(each.getModifiers()) || isExtensible(type));
  }

  private static Stream<Constructor<?>> constructors(Class<?> type) {
    return Arrays.stream(type.getDeclaredConstructors()).filter(PublicApi::isAccessible);
  }

  /// Returns the declared and inherited methods, excluding overridden methods.
  private static Stream<Method> methods(Class<?> type) {
    List<Method> methods = new ArrayList<>(List.of(type.getMethods()));
    Set<String> seen = new TreeSet<>();
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Method method : each.getDeclaredMethods()) {
        if (seen.add(erased(method)) && !Modifier.isPublic(method.getModifiers())) {
          methods.add(method);
        }
      }
    }
    return methods.stream();
  }

  /// Resolves a bridge to the method that it overrides. Old binaries link to the bridge, and old
  /// sources accept the narrower return type.
  private static Method overridden(Method bridge) {
    return overriddenBy(bridge).stream()
        .filter(each -> each.getReturnType() == bridge.getReturnType())
        .findFirst()
        .orElse(bridge);
  }

  private static List<Method> overriddenBy(Method method) {
    return ancestry(method.getDeclaringClass()).stream()
        .skip(1)
        .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
        .filter(each -> !each.isBridge() && erased(each).equals(erased(method)))
        .toList();
  }

  private static String describe(Member member, Class<?> type) {
    int modifiers = member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC);
    boolean isFinal =
        Modifier.isFinal(member.getModifiers()) && (member instanceof Field || isExtensible(type));
    String prefix =
        (isFinal ? "final " : "") + (modifiers == 0 ? "" : Modifier.toString(modifiers) + " ");
    return prefix
        + switch (member) {
          case Field field -> name(field.getGenericType()) + " " + field.getName();
          case Method method ->
              signature(method, name(method.getGenericReturnType()) + " " + method.getName());
          default -> signature((Executable) member, "new");
        }
        + erasures(member, type);
  }

  /// Binaries erase a type variable to its first bound. This lists the erasures of an inherited
  /// member's type variables, unless the type's own variables imply them.
  private static String erasures(Member member, Class<?> type) {
    List<String> own = Arrays.stream(type.getTypeParameters()).map(PublicApi::erasure).toList();
    List<String> used =
        (member instanceof Method method
                ? Stream.concat(
                    Stream.of(method.getGenericReturnType()),
                    Arrays.stream(method.getGenericParameterTypes()))
                : Stream.ofNullable(member instanceof Field field ? field.getGenericType() : null))
            .map(each -> name(each).replace("[]", ""))
            .toList();
    return Arrays.stream(member.getDeclaringClass().getTypeParameters())
        .filter(each -> used.contains(each.getName()) && !own.contains(erasure(each)))
        .filter(
            each ->
                each.getBounds()[0] != Object.class
                    || own.stream().anyMatch(other -> other.startsWith(each + " ")))
        .map(each -> " with " + erasure(each))
        .collect(joining());
  }

  private static String erasure(TypeVariable<?> variable) {
    return variable + " as " + name(variable.getBounds()[0]);
  }

  private static String signature(Executable executable, String name) {
    Type[] declared = executable.getGenericParameterTypes();
    // The generic signature of an inner class's constructor omits the enclosing instance.
    Stream<Type> implicit =
        Arrays.<Type>stream(executable.getParameterTypes())
            .limit(executable.getParameterCount() - declared.length);
    String arguments = names(Stream.concat(implicit, Arrays.stream(declared)), ", ");
    String checked =
        Arrays.stream(executable.getGenericExceptionTypes())
            .filter(PublicApi::isChecked)
            .map(PublicApi::name)
            .sorted()
            .collect(joining(", "));
    return (parameters(executable.getTypeParameters()) + " " + name).strip()
        + "("
        + (executable.isVarArgs() ? arguments.replaceFirst("\\[]$", "...") : arguments)
        + ")"
        + (checked.isEmpty() ? "" : " throws " + checked);
  }

  private static String erased(Method method) {
    return method.getName() + "(" + names(Arrays.stream(method.getParameterTypes()), ", ") + ")";
  }

  private static String parameters(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Arrays.stream(variables)
            .map(each -> each + " extends " + names(Arrays.stream(each.getBounds()), " & "))
            .map(each -> each.replaceFirst(" extends Object$", ""))
            .collect(joining(", ", " <", ">"));
  }

  private static boolean isChecked(Type thrown) {
    return !(thrown instanceof Class<?> type
        && (RuntimeException.class.isAssignableFrom(type) || Error.class.isAssignableFrom(type)));
  }

  /// Returns the type and all its supertypes.
  private static Set<Class<?>> ancestry(Class<?> type) {
    Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
    supertypes(type).forEach(each -> all.addAll(ancestry(raw(each))));
    return all;
  }

  private static Stream<Type> supertypes(Class<?> type) {
    return Stream.concat(
        Stream.ofNullable(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces()));
  }

  private static Class<?> raw(Type supertype) {
    return (Class<?>)
        (supertype instanceof ParameterizedType generic ? generic.getRawType() : supertype);
  }

  private static String names(Stream<? extends Type> types, String separator) {
    return types.map(PublicApi::name).collect(joining(separator));
  }

  private static String name(Type type) {
    return OWN_PREFIX.matcher(type.getTypeName()).replaceAll("");
  }

  private static boolean isAccessible(Member member) {
    return isAccessible(member.getModifiers()) && !member.isSynthetic();
  }

  private static boolean isAccessible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getDeclaringClass();
    return isAccessible(type.getModifiers()) && (outer == null || isVisible(outer));
  }
}
