package org.vexor.gateway.masque;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.gateway.outbound.HttpDetour;
import org.vexor.gateway.outbound.HttpWays;
import org.vexor.gateway.outbound.NamedProxy;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.route.RouteBook;
import org.vexor.runtime.status.Components;

/// The proxy of a program, as its roles use it: each of their decisions is in one book. Any thread,
/// but [#close] from none of the proxy's event loops, after those who use it were closed.
public final class ProxyUse implements AutoCloseable, HttpDetour {
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  private final MasqueNode node;
  private final RouteBook book;
  private Optional<OwnFront> front = Optional.empty();

  /// @param node closed with this
  /// @param lines takes a line for each change of a route
  public ProxyUse(MasqueNode node, Consumer<String> lines) {
    this.node = node;
    this.book = new RouteBook(lines);
  }

  /// What roles send by.
  public Egress way() {
    return new Egress(Optional.of(node), book);
  }

  /// Adds the rows of the proxy and of the routes.
  public void show(Components components) {
    components.add(node);
    components.add(book);
  }

  /// How peers were reached, the latest change first.
  public List<RouteBook.Turn> decisions() {
    return book.turns();
  }

  /// The proxy itself.
  public MasqueNode node() {
    return node;
  }

  @Override
  public synchronized NamedProxy proxy() {
    if (front.isEmpty()) {
      front = Optional.of(node.front()); // nobody needs it where the straight way is free
    }
    return front.get().proxy();
  }

  @Override
  public boolean isUsable() {
    return node.awaitVerdict(PATIENCE).isUsable();
  }

  @Override
  public boolean isOnly() {
    return node.policy() == RoutePolicy.TUNNEL_ONLY;
  }

  @Override
  public void turned(String place, boolean byDetour, String why) {
    book.turned(
        "http to " + place,
        byDetour ? node.name() : RouteBook.DIRECT,
        byDetour ? "because the direct connection failed: " + why : "which has recovered");
  }

  @Override
  public void close() {
    HttpWays.installed().ifPresent(HttpWays::noDetour);
    synchronized (this) {
      front.ifPresent(OwnFront::close);
    }
    node.close();
  }
}
