package org.vexor;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apiguardian.api.API;
import org.apiguardian.api.API.Status;

/// The rules for the `@API` status of library types. A nested type or a member has the status of
/// its enclosing type, unless it has its own.
final class ApiStatusRule {
  private static final String LIBRARY_PACKAGES =
      "org\\.vexor\\.(linux|packet|netty|quic|masque|solana|gossip|turbine|tpu|votor|runtime|localnet)(\\..*)?";
  private static final Set<Status> SUPPORTED = Set.of(Status.STABLE, Status.MAINTAINED);

  private ApiStatusRule() {}

  static Set<String> typesWithoutStatus(JavaClasses classes) {
    var names = new TreeSet<String>();
    publicLibraryTypes(classes).stream()
        .filter(type -> status(type).isEmpty())
        .forEach(type -> names.add(type.getName()));
    return names;
  }

  /// Supertypes are not checked: a supported class may inherit its implementation from an internal
  /// one.
  static Set<String> internalTypesInSupportedSignatures(JavaClasses classes) {
    var violations = new TreeSet<String>();
    for (JavaClass type : publicLibraryTypes(classes)) {
      for (JavaMember member : type.getMembers()) {
        if (isSupported(member)) {
          member.getAllInvolvedRawTypes().stream()
              .filter(ApiStatusRule::isInternal)
              .forEach(used -> violations.add(member.getFullName() + ": " + used.getSimpleName()));
        }
      }
    }
    return violations;
  }

  private static List<JavaClass> publicLibraryTypes(JavaClasses classes) {
    return classes.stream()
        .filter(type -> type.getPackageName().matches(LIBRARY_PACKAGES) && isVisible(type))
        .toList();
  }

  private static boolean isVisible(JavaClass type) {
    return isExported(type.getModifiers())
        && type.getEnclosingClass().map(ApiStatusRule::isVisible).orElse(true);
  }

  private static boolean isExported(Set<JavaModifier> modifiers) {
    return !modifiers.contains(JavaModifier.SYNTHETIC)
        && (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED));
  }

  private static boolean isSupported(JavaMember member) {
    return isExported(member.getModifiers())
        && !member.isAnnotatedWith(Deprecated.class)
        && member
            .tryGetAnnotationOfType(API.class)
            .map(API::status)
            .or(() -> status(member.getOwner()))
            .filter(SUPPORTED::contains)
            .isPresent();
  }

  private static boolean isInternal(JavaClass type) {
    return type.getName().startsWith("org.vexor.")
        && status(type).equals(Optional.of(Status.INTERNAL));
  }

  private static Optional<Status> status(JavaClass type) {
    if (type.getPackageName().matches("org\\.vexor\\.(base(\\..*)?|.*\\.internal)")) {
      return Optional.of(Status.INTERNAL);
    }
    return type.tryGetAnnotationOfType(API.class)
        .map(API::status)
        .or(() -> type.getEnclosingClass().flatMap(ApiStatusRule::status));
  }
}
