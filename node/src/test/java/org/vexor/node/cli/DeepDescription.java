package org.vexor.node.cli;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.proxy.policy.OwnAddresses;

/// Describes an object graph by its content. Tests use it to compare types that have no `equals`,
/// or whose `toString` omits secrets.
final class DeepDescription {
  /// The objects on the path from the root to the current object, used to detect cycles.
  private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());

  private DeepDescription() {}

  static String of(Object value) {
    return new DeepDescription().describe(value);
  }

  private String describe(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    if (!ancestors.add(value)) {
      return "cycle";
    }
    String text =
        switch (value) {
          case Enum<?> constant -> constant.name();
          case Optional<?> optional -> describe(optional.orElse(null));
          case Map<?, ?> map -> describe(map.entrySet());
          case Map.Entry<?, ?> entry -> describe(entry.getKey()) + "=" + describe(entry.getValue());
          case Set<?> set -> set.stream().map(this::describe).sorted().toList().toString();
          case Collection<?> collection ->
              collection.stream().map(this::describe).toList().toString();
          case Key key -> describe(key.getEncoded());
          case X509TrustManager trust -> describe(trust.getAcceptedIssuers());
          // The host's addresses may change at any time, so they are not described.
          case OwnAddresses _ -> "the addresses of the host";
          // A NodeView holds its creation time, which differs between runs. The name of the node is
          // still described, as part of the registry that contains the view.
          case Object view when view.getClass().getSimpleName().equals("NodeView") -> "a node";
          case Object[] array -> describe(Arrays.asList(array));
          case Object primitives when primitives.getClass().isArray() ->
              "#" + Arrays.deepHashCode(new Object[] {primitives});
          case Object classPathObject when !classPathObject.getClass().getModule().isNamed() ->
              describe(fields(classPathObject));
          // A JDK type. Remove the identity hash code that Object.toString appends.
          default -> value.toString().replaceFirst("@\\p{XDigit}+$", "");
        };
    ancestors.remove(value);
    return text;
  }

  private static List<@Nullable Object> fields(Object object) {
    List<@Nullable Object> values = new ArrayList<>();
    for (Class<?> type = object.getClass();
        type != null && !type.getModule().isNamed();
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          try {
            values.add(field.get(object));
          } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
          }
        }
      }
    }
    return values;
  }
}
