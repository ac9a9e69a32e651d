// masque-proxy is a CONNECT-UDP (RFC 9298) proxy over HTTP/3, built on masque-go.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"sync/atomic"

	"github.com/quic-go/masque-go"
	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
	"github.com/yosida95/uritemplate/v3"

	"vexor.local/peers/masque-go/internal/proc"
	"vexor.local/peers/masque-go/internal/tlsutil"
)

func main() {
	var certs tlsutil.ServerFlags
	certs.Register()
	rawTemplate := flag.String("t", "https://127.0.0.1:4443/.well-known/masque/udp/{target_host}/{target_port}/", "URI `template` that clients use")
	bind := flag.String("b", "127.0.0.1:4443", "UDP `address` to listen on")
	maxStreams := flag.Int64("max-streams", 10000, "concurrent tunnels that one QUIC connection may hold")
	packetSize := flag.Uint("packet-size", 1350, "first outer UDP payload size, before path MTU discovery raises it")
	verbose := flag.Bool("v", false, "log requests and masque-go's own messages")
	flag.Parse()
	if !*verbose {
		log.SetOutput(io.Discard)
	}
	if err := run(*rawTemplate, *bind, *maxStreams, uint16(*packetSize), &certs); err != nil {
		log.SetOutput(os.Stderr)
		log.Fatal(err)
	}
}

func run(rawTemplate, bind string, maxStreams int64, packetSize uint16, certs *tlsutil.ServerFlags) error {
	template, err := uritemplate.New(rawTemplate)
	if err != nil {
		return err
	}
	base, err := url.Parse(rawTemplate)
	if err != nil {
		return err
	}
	tlsConf, err := certs.Config(base.Hostname())
	if err != nil {
		return err
	}

	relay := new(masque.Proxy).Proxy
	var opened, refused, open atomic.Int64
	handler := func(w http.ResponseWriter, r *http.Request) {
		req, err := masque.ParseProxyRequest(r, template)
		if err != nil {
			refused.Add(1)
			status := http.StatusBadRequest
			var parseErr *masque.ProxyRequestParseError
			if errors.As(err, &parseErr) {
				status = parseErr.HTTPStatus
			}
			log.Printf("refused with %d: %s %s %s: %v", status, r.Method, r.Proto, r.URL, err)
			w.WriteHeader(status)
			return
		}
		logTunnel(w, r, req)
		opened.Add(1)
		open.Add(1)
		defer open.Add(-1)
		if err := relay(w, req); err != nil {
			log.Printf("tunnel to %s: %v", req.Target, err)
		}
	}
	server := http3.Server{
		Addr:            bind,
		TLSConfig:       tlsConf,
		EnableDatagrams: true,
		Handler:         http.HandlerFunc(handler),
		QUICConfig: &quic.Config{
			EnableDatagrams:    true,
			MaxIncomingStreams: maxStreams,
			InitialPacketSize:  packetSize,
		},
	}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	stopped := make(chan struct{})
	go func() { proc.WaitForStop(); close(stopped) }()
	select {
	case err := <-failed:
		return err
	case <-stopped:
	}
	usage, err := proc.Read(os.Getpid())
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]any{
		"opened": opened.Load(), "refused": refused.Load(), "still_open": open.Load(), "usage": usage,
	})
}

// logTunnel logs the request once the client's SETTINGS have arrived.
func logTunnel(w http.ResponseWriter, r *http.Request, req *masque.ProxyRequest) {
	settings := w.(http3.Settingser)
	select {
	case <-settings.ReceivedSettings():
		log.Printf("tunnel to %s: header %v, settings %+v", req.Target, r.Header, *settings.Settings())
	default:
		log.Printf("tunnel to %s: header %v, no settings yet", req.Target, r.Header)
	}
}
