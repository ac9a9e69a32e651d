import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.MethodHandleDesc;
import java.lang.invoke.MethodHandles;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/// Loads and verifies the classes of a jar, and resolves each of their references to a Vexor class,
/// method or field. The JVM resolves lazily, so running a program checks only the paths it takes.
///
/// Usage: `java -cp PROGRAMS.jar:LIBRARIES Linkage.java PROGRAMS.jar`. Exits with 1 on a failure.
final class Linkage {
  private Linkage() {}

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    int resolved = 0;
    int failed = 0;
    try (var archive = FileSystems.newFileSystem(Path.of(args[0]));
        Stream<Path> files = Files.walk(archive.getPath("/"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        ClassModel model = ClassFile.of().parse(file);
        Class<?> type = Class.forName(model.thisClass().asInternalName().replace('/', '.'));
        var lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
        for (ConstantDesc reference : vexorReferences(model)) {
          try {
            reference.resolveConstantDesc(lookup);
            resolved++;
          } catch (ReflectiveOperationException | LinkageError e) {
            System.out.println(type.getName() + ": " + e);
            failed++;
          }
        }
      }
    }
    System.out.println(resolved + " references resolved, " + failed + " unresolved");
    System.exit(resolved > 0 && failed == 0 ? 0 : 1);
  }

  private static Set<ConstantDesc> vexorReferences(ClassModel model) {
    Set<ConstantDesc> references = new LinkedHashSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof ClassEntry type && isLibraryClass(type)) {
        references.add(type.asSymbol());
      } else if (entry instanceof MethodHandleEntry handle
          && isLibraryClass(handle.reference().owner())) {
        references.add(handle.asSymbol());
      }
    }
    for (var method : model.methods()) {
      for (CodeElement element : method.code().stream().flatMap(c -> c.elementStream()).toList()) {
        if (element instanceof InvokeInstruction call && isLibraryClass(call.owner())) {
          references.add(handle(call.opcode(), call.method()));
        } else if (element instanceof FieldInstruction access && isLibraryClass(access.owner())) {
          references.add(handle(access.opcode(), access.field()));
        }
      }
    }
    return references;
  }

  private static boolean isLibraryClass(ClassEntry type) {
    return type.asInternalName().matches("(\\[+L)?org/vexor/(?!examples/).*");
  }

  private static DirectMethodHandleDesc handle(Opcode opcode, MemberRefEntry member) {
    Kind kind =
        switch (opcode) {
          case GETFIELD -> Kind.GETTER;
          case PUTFIELD -> Kind.SETTER;
          case GETSTATIC -> Kind.STATIC_GETTER;
          case PUTSTATIC -> Kind.STATIC_SETTER;
          case INVOKESTATIC -> Kind.STATIC;
          case INVOKEVIRTUAL -> Kind.VIRTUAL;
          case INVOKEINTERFACE -> Kind.INTERFACE_VIRTUAL;
          default -> member.name().equalsString("<init>") ? Kind.CONSTRUCTOR : Kind.SPECIAL;
        };
    return MethodHandleDesc.of(
        kind, member.owner().asSymbol(), member.name().stringValue(), member.type().stringValue());
  }
}
