import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds additions that japicmp accepts, but that break the exhaustive switches and record patterns
/// of existing programs: constants of enums, cases of sealed types, and components of those cases.
///
/// Usage: `java ClosedTypes.java RELEASED.jar CURRENT.jar [SKIPPED_CLASS...]`. Exits with 1 if
/// there are any.
final class ClosedTypes {
  private ClosedTypes() {}

  public static void main(String[] args) throws IOException {
    Map<String, ClassModel> released = publicTypes(Path.of(args[0]));
    Map<String, ClassModel> current = publicTypes(Path.of(args[1]));
    List<String> skipped = List.of(args).subList(2, args.length);
    boolean isCompatible = true;
    for (String name : released.keySet()) {
      if (current.containsKey(name) && !skipped.contains(name.replace('/', '.'))) {
        List<String> added = members(current.get(name), current);
        added.removeAll(members(released.get(name), released));
        if (!added.isEmpty()) {
          System.out.println(name + " has gained " + String.join(", ", added));
          isCompatible = false;
        }
      }
    }
    System.exit(isCompatible ? 0 : 1);
  }

  private static Map<String, ClassModel> publicTypes(Path jar) throws IOException {
    Map<String, ClassModel> types = new HashMap<>();
    try (var archive = FileSystems.newFileSystem(jar);
        Stream<Path> files = Files.walk(archive.getPath("/"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        ClassModel type = ClassFile.of().parse(file);
        types.put(type.thisClass().asInternalName(), type);
      }
    }
    Map<String, ClassModel> result = new HashMap<>(types);
    result.keySet().removeIf(name -> !isAccessible(name, types));
    return result;
  }

  private static boolean isAccessible(String name, Map<String, ClassModel> types) {
    int nesting = name.lastIndexOf('$');
    return types.containsKey(name)
        && types.get(name).flags().has(AccessFlag.PUBLIC)
        && (nesting < 0 || isAccessible(name.substring(0, nesting), types));
  }

  /// Lists the constants of an enum, or the cases of a sealed type with their record components.
  private static List<String> members(ClassModel type, Map<String, ClassModel> types) {
    List<String> members = new ArrayList<>();
    if (type.flags().has(AccessFlag.ENUM)) {
      type.fields().stream()
          .filter(field -> field.flags().has(AccessFlag.ENUM))
          .forEach(field -> members.add(field.fieldName().stringValue()));
      return members;
    }
    for (var permitted : type.findAttributes(Attributes.permittedSubclasses())) {
      for (var subclass : permitted.permittedSubclasses()) {
        String name = subclass.asInternalName();
        if (!types.containsKey(name)) {
          return new ArrayList<>(); // with an inaccessible case, every switch has a default
        }
        members.add(name);
        for (var record : types.get(name).findAttributes(Attributes.record())) {
          record.components().forEach(each -> members.add(name + "." + each.name().stringValue()));
        }
      }
    }
    return members;
  }
}
