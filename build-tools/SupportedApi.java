import java.io.File;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the supported types of a release with the current ones. A member is supported unless
/// the release marked it as deprecated, or its signature has an unsupported type.
///
/// Usage: `java SupportedApi.java TYPES_FILE RELEASED_CLASS_PATH CURRENT_CLASS_PATH [REMOVED...]`.
/// Each of `REMOVED` may change: `Type`, `Type.member` or `new Type`. Exits with 1 on other
/// changes.
final class SupportedApi {
  private static final Pattern VEXOR_TYPE = Pattern.compile("org\\.vexor\\.[\\w.$]*\\w");

  private SupportedApi() {}

  public static void main(String[] args) throws IOException {
    ClassLoader released = loader(args[1]);
    ClassLoader current = loader(args[2]);
    List<String> removed = List.of(args).subList(3, args.length);
    List<Class<?>> types = new ArrayList<>();
    for (String name : Files.readAllLines(Path.of(args[0]))) {
      types.add(
          load(released, name).orElseThrow(() -> new IOException(name + " is not in the release")));
    }
    types.removeIf(SupportedApi::isDeprecated);
    Set<String> supported = types.stream().map(Class::getName).collect(Collectors.toSet());
    Predicate<String> hasSupportedTypes =
        text ->
            VEXOR_TYPE.matcher(text).results().allMatch(name -> supported.contains(name.group()));

    var failures = new ArrayList<String>();
    int compared = 0;
    for (Class<?> old : types) {
      if (removed.contains(shortName(old))) {
        continue;
      }
      Class<?> now = load(current, old.getName()).filter(SupportedApi::isVisible).orElse(null);
      if (now == null) {
        failures.add("`%s` is missing or not public: %s".formatted(shortName(old), old.getName()));
        continue;
      }
      Map<String, String> changed = declarations(old, SupportedApi::isSupported);
      changed.keySet().removeIf(hasSupportedTypes.negate());
      compared += changed.size();
      changed.keySet().removeAll(declarations(now, _ -> true).keySet());
      changed.values().removeAll(removed);
      changed.forEach(
          (declaration, name) -> failures.add("`%s` has lost: %s".formatted(name, declaration)));
      if (isExtensible(old)) {
        Map<String, String> added = abstractMethods(now);
        added.keySet().removeAll(abstractMethods(old).keySet());
        added.values().removeAll(removed);
        added.forEach(
            (method, name) ->
                failures.add("`%s` must now be implemented: %s".formatted(name, method)));
      }
    }
    failures.forEach(System.out::println);
    System.out.printf(
        "%s declarations of %s types compared, %s changed%n",
        compared, types.size(), failures.size());
    System.exit(compared > 0 && failures.isEmpty() ? 0 : 1);
  }

  /// Maps each declaration that a program can rely on to its name in the upgrade notes.
  private static Map<String, String> declarations(
      Class<?> type, Predicate<AnnotatedElement> filter) {
    var all = new TreeMap<String, String>();
    String name = shortName(type);
    all.put(type.isInterface() ? "interface" : "class", name);
    if (isExtensible(type)) {
      all.put("subclassing", name);
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor) && filter.test(constructor)) {
        String call = Modifier.isAbstract(type.getModifiers()) ? " super" : " new";
        all.put(modifiers(constructor) + call + signature(constructor), "new " + name);
      }
    }
    for (Class<?> owner : withSupertypes(type)) {
      if (isVisible(owner)) {
        all.put("subtype of " + owner.getName(), name);
      }
      for (Field field : owner.getDeclaredFields()) {
        if (isVisible(field) && filter.test(field)) {
          all.put(declaration(field, field.getGenericType()), name + "." + field.getName());
        }
      }
      for (Method method : owner.getDeclaredMethods()) {
        if (isVisible(method) && filter.test(method)) {
          String text = declaration(method, method.getGenericReturnType()) + signature(method);
          all.put(text, name + "." + method.getName());
          if (isExtensible(type) && !Modifier.isFinal(method.getModifiers())) {
            all.put("overriding of " + text, name + "." + method.getName());
          }
        }
      }
    }
    return all;
  }

  private static Map<String, String> abstractMethods(Class<?> type) {
    var all = new TreeMap<String, String>();
    for (Method method : type.getMethods()) {
      if (Modifier.isAbstract(method.getModifiers())) {
        all.put(method.getName() + signature(method), shortName(type) + "." + method.getName());
      }
    }
    return all;
  }

  private static String declaration(Member member, Type type) {
    return modifiers(member) + " " + type.getTypeName() + " " + member.getName();
  }

  private static String modifiers(Member member) {
    return Modifier.toString(
        member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC));
  }

  /// The parameter types and the checked exceptions.
  private static String signature(Executable executable) {
    Stream<String> checked =
        Arrays.stream(executable.getExceptionTypes())
            .filter(each -> !RuntimeException.class.isAssignableFrom(each))
            .map(each -> " throws " + each.getName());
    return Arrays.stream(executable.getGenericParameterTypes())
            .map(Type::getTypeName)
            .collect(Collectors.joining(", ", "(", executable.isVarArgs() ? "...)" : ")"))
        + checked.sorted().collect(Collectors.joining());
  }

  private static Set<Class<?>> withSupertypes(Class<?> type) {
    var all = new HashSet<Class<?>>(Set.of(type));
    Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
        .forEach(supertype -> all.addAll(withSupertypes(supertype)));
    return all;
  }

  private static boolean isExtensible(Class<?> type) {
    return !type.isSealed()
        && !Modifier.isFinal(type.getModifiers())
        && (type.isInterface()
            || Arrays.stream(type.getDeclaredConstructors()).anyMatch(SupportedApi::isVisible));
  }

  private static boolean isVisible(Class<?> type) {
    return Modifier.isPublic(type.getModifiers());
  }

  private static boolean isVisible(Member member) {
    return !member.isSynthetic()
        && (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }

  private static boolean isSupported(AnnotatedElement member) {
    return !member.isAnnotationPresent(Deprecated.class);
  }

  private static boolean isDeprecated(Class<?> type) {
    return type != null
        && (type.isAnnotationPresent(Deprecated.class) || isDeprecated(type.getEnclosingClass()));
  }

  private static String shortName(Class<?> type) {
    return type.getCanonicalName().substring(type.getPackageName().length() + 1);
  }

  /// Loads a class by its binary or canonical name, without initializing it.
  private static Optional<Class<?>> load(ClassLoader loader, String name) {
    try {
      return Optional.of(
          Class.forName(name.replaceAll("(\\G|\\.)([A-Z]\\w*)\\.", "$1$2\\$"), false, loader));
    } catch (ClassNotFoundException _) {
      return Optional.empty();
    }
  }

  private static ClassLoader loader(String classPath) throws IOException {
    var urls = new ArrayList<URL>();
    for (String entry : classPath.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
