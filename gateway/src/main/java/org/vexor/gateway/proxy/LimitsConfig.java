package org.vexor.gateway.proxy;

import java.time.Duration;
import java.util.Optional;
import org.vexor.base.ClientShare;
import org.vexor.gateway.config.Key;
import org.vexor.masque.proxy.limit.ProxyLimits;

/// The keys of `[proxy.limits]`.
@Key.Table("proxy.limits")
public record LimitsConfig(
    @Key(
            name = "tunnels",
            defaultValue = "10000",
            reloadable = true,
            help = "Maximum number of open tunnels")
        int tunnels,
    @Key(
            name = "tunnels_per_client",
            reloadable = true,
            sample = "7500",
            help =
                "Maximum number of open tunnels per client; by default three quarters of `tunnels`")
        Optional<Integer> tunnelsPerClient,
    @Key(
            name = "streams_per_connection",
            defaultValue = "1000",
            help = "Maximum concurrent streams per QUIC or HTTP/2 connection")
        int streamsPerConnection,
    @Key(
            name = "connections",
            defaultValue = "4000",
            help = "Maximum number of connections, for QUIC and TCP each")
        int connections,
    @Key(
            name = "connections_per_address",
            defaultValue = "1000",
            help = "Maximum connections per IP address, for QUIC and TCP each")
        int connectionsPerAddress,
    @Key(
            name = "datagrams_per_second",
            reloadable = true,
            help = "Datagram rate limit per client, both directions together; 0 is unlimited")
        long datagramsPerSecond,
    @Key(
            name = "bytes_per_second",
            reloadable = true,
            help =
                "Bandwidth limit per client in bytes per second, both directions together; 0 is unlimited")
        long bytesPerSecond,
    @Key(
            name = "unanswered",
            reloadable = true,
            help = "Maximum datagrams to a destination that has never responded; 0 is unlimited")
        int maxUnansweredDatagrams,
    @Key(
            name = "early_datagrams",
            defaultValue = "32",
            reloadable = true,
            help = "Maximum datagrams buffered per tunnel during DNS resolution")
        int earlyDatagrams,
    @Key(name = "look_ups", defaultValue = "256", help = "Maximum concurrent DNS lookups")
        int maxConcurrentDnsLookups,
    @Key(name = "look_up_seconds", defaultValue = "5", help = "DNS lookup timeout in seconds")
        Duration dnsTimeout,
    @Key(
            name = "connect_seconds",
            defaultValue = "10",
            reloadable = true,
            help = "TCP connect timeout in seconds")
        Duration connectTimeout,
    @Key(
            name = "silence_seconds",
            defaultValue = "30",
            reloadable = true,
            help = "Timeout in seconds for an HTTP/3 client that acknowledges nothing")
        Duration livenessTimeout,
    @Key(
            name = "idle_seconds",
            defaultValue = "300",
            reloadable = true,
            help = "Idle timeout of UDP tunnels and HTTP/2 connections in seconds, at least 120")
        Duration idleTimeout) {
  /// Converts the keys for the proxy library.
  ///
  /// @throws IllegalArgumentException if a limit is out of range
  ProxyLimits limits() {
    return new ProxyLimits(
        tunnels,
        tunnelsPerClient.orElse(ClientShare.of(tunnels)),
        streamsPerConnection,
        connections,
        connectionsPerAddress,
        datagramsPerSecond,
        bytesPerSecond,
        maxUnansweredDatagrams,
        earlyDatagrams,
        maxConcurrentDnsLookups,
        dnsTimeout,
        connectTimeout,
        livenessTimeout,
        idleTimeout);
  }
}
