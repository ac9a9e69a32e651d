// connect-ip-client is a CONNECT-IP (RFC 9484) client over HTTP/3 with a TUN
// device, built on connect-ip-go. It sets the addresses and routes that the
// proxy assigns, and runs until it is stopped or the tunnel ends. It needs
// CAP_NET_ADMIN.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/netip"
	"net/url"
	"time"

	"github.com/quic-go/connect-ip-go"
	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
	"github.com/yosida95/uritemplate/v3"

	"vexor.local/peers/masque-go/internal/dial"
	"vexor.local/peers/masque-go/internal/proc"
	"vexor.local/peers/masque-go/internal/tlsutil"
	"vexor.local/peers/masque-go/internal/tun"
)

func main() {
	rawTemplate := flag.String("t", "https://127.0.0.1:4443/masque/ip", "URI `template`; connect-ip-go allows no variables in it")
	ca := flag.String("ca", "", "PEM `files` of the CAs to trust, comma-separated")
	name := flag.String("tun", "masque1", "`name` of the TUN device to make")
	mtu := flag.Int("mtu", 1280, "MTU of the TUN device")
	packetSize := flag.Uint("packet-size", 1400, "first outer UDP payload size, before path MTU discovery raises it")
	flag.Parse()
	if err := run(*rawTemplate, *ca, *name, *mtu, uint16(*packetSize)); err != nil {
		log.Fatal(err)
	}
}

func run(rawTemplate, ca, name string, mtu int, packetSize uint16) error {
	template, err := uritemplate.New(rawTemplate)
	if err != nil {
		return err
	}
	base, err := url.Parse(rawTemplate)
	if err != nil {
		return err
	}
	tlsConf, err := tlsutil.Client(ca)
	if err != nil {
		return err
	}
	tlsConf.ServerName = base.Hostname()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	qconn, err := quic.DialAddr(ctx, dial.HostPort(base), tlsConf, &quic.Config{
		EnableDatagrams:   true,
		InitialPacketSize: packetSize,
		KeepAlivePeriod:   10 * time.Second,
	})
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	defer qconn.CloseWithError(0x100, "") // H3_NO_ERROR
	h3 := (&http3.Transport{EnableDatagrams: true}).NewClientConn(qconn)
	conn, _, err := connectip.Dial(ctx, h3, template)
	if err != nil {
		return err
	}
	defer conn.Close()
	device, err := tun.Open(name, mtu)
	if err != nil {
		return err
	}
	defer device.Close()

	ended := make(chan error, 4)
	go func() { ended <- keepAddresses(conn, device) }()
	go func() { ended <- toTunnel(conn, device) }()
	go func() { ended <- fromTunnel(conn, device) }()
	go func() { proc.WaitForStop(); ended <- nil }()
	return <-ended
}

// keepAddresses applies what the proxy assigns and advertises.
// Withdrawn addresses and routes are not removed.
func keepAddresses(conn *connectip.Conn, device *tun.Device) error {
	ctx := context.Background()
	for {
		prefixes, err := conn.LocalPrefixes(ctx)
		if err != nil {
			return err
		}
		for _, p := range prefixes {
			log.Printf("assigned %s", p)
			if err := device.AddAddress(p); err != nil {
				return err
			}
		}
		// Routes come after addresses, so that they find a source address.
		routes, err := conn.Routes(ctx)
		if err != nil {
			return err
		}
		for _, r := range routes {
			log.Printf("route %s - %s, protocol %d", r.StartIP, r.EndIP, r.IPProtocol)
			for _, p := range r.Prefixes() {
				if err := device.AddRoute(p); err != nil {
					return err
				}
			}
		}
	}
}

func toTunnel(conn *connectip.Conn, device *tun.Device) error {
	buf := make([]byte, 65536)
	for {
		n, err := device.Read(buf)
		if err != nil {
			return err
		}
		if linkLocal(buf[:n]) {
			continue // the kernel's own multicast and neighbour messages
		}
		icmp, err := conn.WritePacket(buf[:n])
		if err != nil {
			return err
		}
		if len(icmp) > 0 {
			if _, err := device.Write(icmp); err != nil {
				log.Printf("write to %s: %v", device.Name, err)
			}
		}
	}
}

func fromTunnel(conn *connectip.Conn, device *tun.Device) error {
	buf := make([]byte, 65536)
	for {
		n, err := conn.ReadPacket(buf)
		if err != nil {
			return err
		}
		if _, err := device.Write(buf[:n]); err != nil {
			log.Printf("write to %s: %v", device.Name, err)
		}
	}
}

func linkLocal(packet []byte) bool {
	if len(packet) < 40 || packet[0]>>4 != 6 {
		return false
	}
	dst := netip.AddrFrom16([16]byte(packet[24:40]))
	return dst.IsLinkLocalUnicast() || dst.IsLinkLocalMulticast()
}
