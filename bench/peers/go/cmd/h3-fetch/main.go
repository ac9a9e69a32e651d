// h3-fetch fetches a URL over HTTP/3, through a CONNECT-UDP tunnel if -t is given
// (inner QUIC in outer QUIC), and prints one JSON object.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"

	"vexor.local/peers/masque-go/internal/dial"
	"vexor.local/peers/masque-go/internal/proc"
	"vexor.local/peers/masque-go/internal/tlsutil"
)

func main() {
	template := flag.String("t", "", "URI `template` of the proxy, empty = fetch directly")
	ca := flag.String("ca", "", "PEM `files` of the CAs to trust (proxy and origin), comma-separated")
	outer := flag.Uint("packet-size", 1350, "first outer UDP payload size")
	inner := flag.Uint("inner-packet-size", 1200, "inner UDP payload size")
	pmtud := flag.Bool("pmtud", false, "let the inner connection probe for larger packets")
	timeout := flag.Duration("timeout", time.Minute, "limit for everything")
	output := flag.String("o", "", "write the body to that `file`, - = standard error")
	pid := flag.Int("pid", 0, "also report CPU and memory of that `process` (the proxy)")
	verbose := flag.Bool("v", false, "show masque-go's own messages")
	flag.Parse()
	if flag.NArg() != 1 {
		log.Fatal("usage: h3-fetch [flags] https://host:port/path")
	}
	if !*verbose {
		log.SetOutput(io.Discard)
	}
	f := fetcher{
		rawURL: flag.Arg(0),
		ca:     *ca,
		pid:    *pid,
		quic: &quic.Config{
			InitialPacketSize:       uint16(*inner),
			DisablePathMTUDiscovery: !*pmtud,
			// Room for one bandwidth-delay product of a fast loopback path.
			MaxStreamReceiveWindow:     16 << 20,
			MaxConnectionReceiveWindow: 32 << 20,
		},
	}
	err := f.run(*template, uint16(*outer), *timeout, *output)
	if err != nil {
		log.SetOutput(os.Stderr)
		log.Fatal(err)
	}
}

type fetcher struct {
	rawURL string
	ca     string
	pid    int
	quic   *quic.Config
}

func (f *fetcher) run(template string, outerSize uint16, timeout time.Duration, output string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	target, err := url.Parse(f.rawURL)
	if err != nil {
		return err
	}
	var body io.Writer = io.Discard
	switch output {
	case "":
	case "-":
		body = os.Stderr
	default:
		file, err := os.Create(output)
		if err != nil {
			return err
		}
		defer file.Close()
		body = file
	}
	tlsConf, err := tlsutil.Client(f.ca)
	if err != nil {
		return err
	}
	transport := &http3.Transport{TLSClientConfig: tlsConf, QUICConfig: f.quic}
	defer transport.Close()

	start := time.Now()
	if template != "" {
		proxy, err := dial.New(template, f.ca, outerSize)
		if err != nil {
			return err
		}
		conn, err := proxy.Connect(ctx)
		if err != nil {
			return err
		}
		defer conn.Close()
		tunnel, err := conn.Tunnel(ctx, dial.HostPort(target))
		if err != nil {
			return err
		}
		transport.Dial = func(ctx context.Context, _ string, tlsConf *tls.Config, quicConf *quic.Config) (*quic.Conn, error) {
			// The address only labels the connection: the tunnel has one target.
			return quic.Dial(ctx, tunnel, &net.UDPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 443}, tlsConf, quicConf)
		}
	}
	tunnelReady := time.Since(start)

	var before proc.Usage
	if f.pid != 0 {
		if before, err = proc.Read(f.pid); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, f.rawURL, nil)
	if err != nil {
		return err
	}
	rsp, err := transport.RoundTrip(req)
	if err != nil {
		return err
	}
	defer rsp.Body.Close()
	headers := time.Since(start)
	n, err := io.Copy(body, rsp.Body)
	total := time.Since(start)
	result := map[string]any{
		"status": rsp.StatusCode, "proto": rsp.Proto, "bytes": n, "tunnel": template != "",
		"tunnel_ready_s": tunnelReady.Seconds(), "headers_s": headers.Seconds(), "total_s": total.Seconds(),
		"body_mbit_per_s": float64(n) * 8 / 1e6 / (total - headers).Seconds(),
	}
	if err != nil {
		result["error"] = err.Error()
	}
	if f.pid != 0 {
		after, usageErr := proc.Read(f.pid)
		if usageErr != nil {
			return usageErr
		}
		result["proxy"] = after.Sub(before)
	}
	return errors.Join(err, json.NewEncoder(os.Stdout).Encode(result))
}
