package org.vexor.runtime.cluster;

import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.gossip.bootstrap.IpEchoClient;
import org.vexor.gossip.bootstrap.IpEchoClient.Outcome.Answered;
import org.vexor.packet.Endpoint;

/// Gossip entrypoints by name. Names are resolved again for each query.
///
/// @param names each `HOST:PORT`
@API(status = API.Status.STABLE)
public record Entrypoints(List<String> names) {
  static final int TIMEOUT_MS = 3_000;
  private static final Pattern HOST_PORT = Pattern.compile("[^/@\\s]+:([0-9]{1,5})");

  /// @throws IllegalArgumentException if a name is malformed
  public Entrypoints {
    names = List.copyOf(names);
    for (String name : names) {
      Matcher matcher = HOST_PORT.matcher(name);
      if (!matcher.matches() || Integer.parseInt(matcher.group(1)) > 0xffff) {
        throw new IllegalArgumentException("'" + name + "' is not HOST:PORT");
      }
    }
  }

  /// The result of querying all entrypoints.
  ///
  /// @param resolved the addresses of the names that resolve
  /// @param failures one line for each entrypoint without an answer
  public record Survey(List<Endpoint> resolved, List<Answered> answers, List<String> failures) {
    /// The shred versions reported, one per entrypoint that has one.
    public List<Integer> versions() {
      return answers.stream()
          .map(each -> each.answer().shredVersion().orElse(0))
          .filter(version -> version != 0)
          .toList();
    }

    /// The version of the majority; entrypoints disagree while a cluster restarts.
    public OptionalInt shredVersion() {
      List<Integer> all = versions();
      return all.stream()
          .filter(version -> 2 * Collections.frequency(all, version) > all.size())
          .mapToInt(Integer::intValue)
          .findFirst();
    }

    /// This host's address as each entrypoint sees it, with port 0. Omits proxied responses.
    public List<Endpoint> addresses() {
      return answers.stream()
          .filter(each -> !each.isProxied())
          .map(each -> each.answer().address().withPort(0))
          .toList();
    }

    /// Why there is no [#shredVersion].
    public String problem() {
      if (answers.isEmpty()) {
        return "no entrypoint answers over TCP: " + String.join(", ", failures);
      }
      return versions().isEmpty()
          ? "no entrypoint reports a shred version; set --shred-version"
          : "the entrypoints report different shred versions: " + versions();
    }
  }

  /// Whether there are entrypoints, and all are on this host. Does not resolve names.
  public boolean areLoopback() {
    return !names.isEmpty() && names.stream().allMatch(Target::isLoopbackAuthority);
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  /// Resolves the names and sends each address an IP echo request. Blocks for some seconds.
  ///
  /// @param local the gossip bind address, from whose IP address the requests leave
  public Survey query(Endpoint local) {
    List<Endpoint> resolved = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String name : names) {
      try {
        resolved.add(resolve(name));
      } catch (IllegalArgumentException | UnknownHostException e) {
        failures.add(name + " (" + e.getMessage() + ")");
      }
    }
    List<Endpoint> distinct = resolved.stream().distinct().toList();
    List<Answered> answers = new ArrayList<>();
    for (IpEchoClient.Outcome outcome : Bootstrap.queryAll(distinct, local, TIMEOUT_MS)) {
      switch (outcome) {
        case Answered answered -> answers.add(answered);
        case IpEchoClient.Outcome.Failed failed ->
            failures.add(failed.entrypoint() + " (" + failed.reason() + ")");
      }
    }
    return new Survey(distinct, List.copyOf(answers), List.copyOf(failures));
  }

  /// Uses the connector's resolver, so that no DNS query bypasses a required proxy.
  private static Endpoint resolve(String name) throws UnknownHostException {
    int colon = name.lastIndexOf(':');
    int port = Integer.parseInt(name.substring(colon + 1));
    var target = new Target(name.substring(0, colon), port, Target.Kind.IP_ECHO);
    return Endpoint.of(Connector.SYSTEM.router().resolve(target), port);
  }
}
