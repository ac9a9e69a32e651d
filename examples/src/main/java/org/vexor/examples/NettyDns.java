package org.vexor.examples;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.Selection;

/// Runs Netty's DNS resolver on a Vexor backend.
public final class NettyDns {
  public static void main(String[] arguments) {
    if (arguments.length != 3) {
      System.err.println("usage: NettyDns LOCAL:PORT SERVER:PORT NAME");
      System.exit(2);
    }
    Endpoint local = Endpoint.parse(arguments[0]);
    var server = Endpoint.parse(arguments[1]).toSocketAddress();
    var group =
        new MultiThreadIoEventLoopGroup(1, PacketIoHandler.newFactory(Selection.automatic(local)));
    try (var resolver =
        new DnsNameResolverBuilder(group.next())
            .datagramChannelType(PacketDatagramChannel.class)
            .localAddress(local.toSocketAddress())
            .nameServerProvider(new SequentialDnsServerAddressStreamProvider(server))
            .build()) {
      System.out.println(resolver.resolve(arguments[2]).syncUninterruptibly().getNow());
    }
    var _ = group.shutdownGracefully();
  }
}
