package org.vexor.gateway.config;

import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.policy.Rule;

/// A setting that is declared with [Key].
///
/// @param table the name of its table, such as `proxy.limits`
/// @param container the declared type of its component, such as `List`
/// @param type the boxed type of one value
public record ConfigKey(
    String table, String name, Class<?> container, Class<?> type, Key declaration) {
  private static final Map<Class<?>, Function<String, ?>> PARSERS =
      Map.of(
          String.class, text -> text,
          Path.class, Path::of,
          Boolean.class, Boolean::valueOf,
          Integer.class, Integer::valueOf,
          Long.class, Long::valueOf,
          Duration.class, text -> Duration.ofMillis(Math.round(Double.parseDouble(text) * 1_000)),
          Network.class, Network::parse,
          Rule.class, Rule::parse);

  /// Supplies the parsed values of each key; empty if the key is absent.
  @FunctionalInterface
  public interface Source<E extends Exception> {
    Optional<List<Object>> values(ConfigKey key) throws E;
  }

  /// The keys of a record and of its nested records, in declaration order.
  public static List<ConfigKey> allOf(Class<?> record) {
    return Arrays.stream(record.getRecordComponents())
        .flatMap(each -> isNested(each) ? allOf(each.getType()).stream() : Stream.of(of(each)))
        .toList();
  }

  private static boolean isNested(RecordComponent component) {
    return component.getType().isAnnotationPresent(Key.Table.class);
  }

  private static ConfigKey of(RecordComponent component) {
    Key key = Objects.requireNonNull(component.getAnnotation(Key.class), component + " lacks @Key");
    return new ConfigKey(
        component.getDeclaringRecord().getAnnotation(Key.Table.class).value(),
        key.name().isEmpty() ? key.option().substring(2).replace('-', '_') : key.name(),
        component.getType(),
        component.getGenericType() instanceof ParameterizedType generic
            ? (Class<?>) generic.getActualTypeArguments()[0]
            : MethodType.methodType(component.getType()).wrap().returnType(),
        key);
  }

  /// Creates a record in which every key has its default.
  public static <R> R createDefault(Class<R> record) {
    return ConfigKey.<R, RuntimeException>create(record, _ -> Optional.empty());
  }

  /// Creates a record from `source`, with defaults for absent keys.
  ///
  /// @throws IllegalArgumentException if the record's constructor rejects the values
  public static <R, E extends Exception> R create(Class<R> record, Source<E> source) throws E {
    RecordComponent[] components = record.getRecordComponents();
    var values = new ArrayList<Object>();
    for (RecordComponent each : components) {
      values.add(isNested(each) ? create(each.getType(), source) : of(each).valueIn(source));
    }
    var types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      return record.getConstructor(types).newInstance(values.toArray());
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  private <E extends Exception> Object valueIn(Source<E> source) throws E {
    List<Object> values =
        source.values(this).orElseGet(() -> defaults().stream().map(this::parse).toList());
    if (isRepeatable()) {
      return container == Set.class ? Set.copyOf(values) : List.copyOf(values);
    }
    return container == Optional.class ? values.stream().findFirst() : values.getFirst();
  }

  /// The values of an absent key, in command-line syntax.
  public List<String> defaults() {
    return declaration.defaultValue().length > 0 || isRepeatable() || container == Optional.class
        ? List.of(declaration.defaultValue())
        : List.of(type == Boolean.class ? "false" : "0");
  }

  /// The keys that differ between two records of one type and are not reloadable, sorted.
  public static List<String> changesNeedingRestart(Object one, Object other) {
    var changes = new ArrayList<String>();
    for (RecordComponent each : one.getClass().getRecordComponents()) {
      if (isNested(each)) {
        changes.addAll(changesNeedingRestart(get(each, one), get(each, other)));
      } else if (!of(each).declaration.reloadable() && !get(each, one).equals(get(each, other))) {
        changes.add(of(each).name);
      }
    }
    return changes.stream().sorted().toList();
  }

  private static Object get(RecordComponent component, Object record) {
    try {
      Object value = component.getAccessor().invoke(record);
      // The same relative path resolves to another spelling once its file exists.
      return value instanceof Optional<?> optional && optional.orElse(null) instanceof Path path
          ? path.toAbsolutePath().normalize()
          : value;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  public boolean isRepeatable() {
    return container == List.class || container == Set.class;
  }

  /// Parses one value.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public Object parse(String text) {
    if (type.isEnum()) {
      return Choice.<Object>of(
          declaration.noun().isEmpty() ? name : declaration.noun(),
          text,
          type.getEnumConstants(),
          each -> ((Enum<?>) each).name().toLowerCase(Locale.ROOT));
    }
    return Objects.requireNonNull(PARSERS.get(type), "no parser for " + type).apply(text);
  }
}
