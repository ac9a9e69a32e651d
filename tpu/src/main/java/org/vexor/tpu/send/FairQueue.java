package org.vexor.tpu.send;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A queue in which addresses take turns, and the fee payers of each address take turns. Where room
/// is needed, the largest fee payer of the largest address gives way. Not thread-safe.
public final class FairQueue<T> {
  private static final Comparator<Flow> BY_SIZE =
      (a, b) -> a.size != b.size ? Integer.compare(a.size, b.size) : Long.compare(a.id, b.id);

  private final Function<T, Origin> originOf;
  private final Group<Group<Payer<T>>> addresses = new Group<>();

  /// The elements of one client.
  private abstract static class Flow {
    int size;

    /// Orders the flows of equal size in a group.
    long id;
  }

  private static final class Payer<T> extends Flow {
    final SequencedSet<T> elements = new LinkedHashSet<>();
  }

  private static final class Group<F extends Flow> extends Flow {
    /// The member whose turn is next comes first.
    final SequencedMap<Object, F> members = new LinkedHashMap<>();

    final NavigableSet<F> bySize = new TreeSet<>(BY_SIZE);
    private long memberCount;

    F open(Object key, Supplier<F> factory) {
      F member = members.get(key);
      if (member == null) {
        member = factory.get();
        member.id = memberCount++;
        members.put(key, member);
        bySize.add(member);
      }
      return member;
    }

    void resize(Object key, F member, int delta) {
      // A single member keeps its rank whatever its size.
      if (members.size() == 1 && member.size + delta > 0) {
        member.size += delta;
        return;
      }
      bySize.remove(member);
      member.size += delta;
      if (member.size > 0) {
        bySize.add(member);
      } else {
        members.remove(key);
      }
    }

    F takeTurn() {
      Map.Entry<Object, F> first = members.firstEntry();
      members.putLast(first.getKey(), first.getValue());
      return first.getValue();
    }

    /// Whether the largest member has more than `factor` times what `key` would have with one more.
    boolean exceeds(Object key, int factor) {
      F own = members.get(key);
      return size > 0 && bySize.last().size > factor * (own == null ? 1 : own.size + 1);
    }
  }

  public FairQueue(Function<T, Origin> originOf) {
    this.originOf = originOf;
  }

  public int size() {
    return addresses.size;
  }

  /// Adds an element that is not present.
  public void add(T element) {
    update(element, 1);
  }

  /// Removes an element that is present.
  public void remove(T element) {
    update(element, -1);
  }

  private void update(T element, int delta) {
    Origin origin = originOf.apply(element);
    Group<Payer<T>> payers = addresses.open(origin.address(), Group::new);
    Payer<T> payer = payers.open(origin.feePayer(), Payer::new);
    boolean _ = delta > 0 ? payer.elements.add(element) : payer.elements.remove(element);
    payers.resize(origin.feePayer(), payer, delta);
    addresses.resize(origin.address(), payers, delta);
    addresses.size += delta;
  }

  /// Returns the element to serve, and passes the turn on. The queue must not be empty.
  T next() {
    return addresses.takeTurn().takeTurn().elements.getFirst();
  }

  /// Returns the newest element of the largest client. The queue must not be empty.
  T newestOfLargest() {
    return addresses.bySize.last().bySize.last().elements.getLast();
  }

  /// Returns the oldest element of a client that has more than `factor` times as many as `origin`
  /// would have with one more: at another address, or else at its own.
  public Optional<T> oldestOfLarger(Origin origin, int factor) {
    Group<Payer<T>> payers = addresses.members.get(origin.address());
    if (addresses.exceeds(origin.address(), factor)) {
      payers = addresses.bySize.last();
    } else if (payers == null || !payers.exceeds(origin.feePayer(), factor)) {
      return Optional.empty();
    }
    return Optional.of(payers.bySize.last().elements.getFirst());
  }

  /// Whether an address has more than `factor` times as many as that of `origin` would have with
  /// one more.
  public boolean hasLargerAddress(Origin origin, int factor) {
    return addresses.exceeds(origin.address(), factor);
  }

  /// Names the fee payer, or else the address, that has more than half of the elements. The queue
  /// must not be empty.
  Optional<String> mainClient() {
    Group<Payer<T>> payers = addresses.bySize.last();
    Origin origin = originOf.apply(newestOfLargest());
    return 2 * payers.bySize.last().size > size()
        ? Optional.of("the fee payer " + origin.feePayer())
        : origin
            .address()
            .filter(_ -> 2 * payers.size > size())
            .map(address -> "the address " + address.getHostAddress());
  }

  /// Returns each fee payer's oldest elements, up to the first that does not match.
  List<T> oldest(Predicate<T> matches) {
    return addresses.members.values().stream()
        .flatMap(payers -> payers.members.values().stream())
        .flatMap(payer -> payer.elements.stream().takeWhile(matches))
        .toList();
  }
}
