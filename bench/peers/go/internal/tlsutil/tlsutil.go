// Package tlsutil loads or generates the certificates of the peer programs.
package tlsutil

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/quic-go/quic-go/http3"
)

// ServerFlags are the certificate flags that every server program has.
type ServerFlags struct {
	cert, key, dir, hosts string
}

// Register adds -cert, -key, -self-signed and -hosts to the flag set.
func (f *ServerFlags) Register() {
	flag.StringVar(&f.cert, "cert", "", "PEM certificate chain `file`")
	flag.StringVar(&f.key, "key", "", "PEM private key `file`")
	flag.StringVar(&f.dir, "self-signed", "", "make a new CA and certificate, written to `DIR` as ca.pem, cert.pem and key.pem")
	flag.StringVar(&f.hosts, "hosts", "", "extra `names` for the made certificate, comma-separated DNS names or IP addresses")
}

// Config returns the TLS configuration of an HTTP/3 server.
// The generated certificate is valid for loopback, -hosts and the given host.
func (f *ServerFlags) Config(host string) (*tls.Config, error) {
	var cert tls.Certificate
	var err error
	switch {
	case f.dir != "":
		hosts := []string{"localhost", "127.0.0.1", "::1"}
		if host != "" {
			hosts = append(hosts, host)
		}
		if f.hosts != "" {
			hosts = append(hosts, strings.Split(f.hosts, ",")...)
		}
		cert, err = generate(f.dir, hosts)
	case f.cert != "" && f.key != "":
		cert, err = tls.LoadX509KeyPair(f.cert, f.key)
	default:
		err = errors.New("give either -cert and -key, or -self-signed DIR")
	}
	if err != nil {
		return nil, err
	}
	return http3.ConfigureTLSConfig(&tls.Config{Certificates: []tls.Certificate{cert}}), nil
}

// Client returns a client configuration that trusts exactly the CAs in the
// given comma-separated PEM files, or the system's if there are none.
func Client(caFiles string) (*tls.Config, error) {
	conf := &tls.Config{NextProtos: []string{http3.NextProtoH3}}
	if caFiles == "" {
		return conf, nil
	}
	conf.RootCAs = x509.NewCertPool()
	for name := range strings.SplitSeq(caFiles, ",") {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if !conf.RootCAs.AppendCertsFromPEM(data) {
			return nil, fmt.Errorf("no certificate in %s", name)
		}
	}
	return conf, nil
}

func generate(dir string, hosts []string) (tls.Certificate, error) {
	none := tls.Certificate{}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return none, err
	}
	now := time.Now()
	ca := &x509.Certificate{
		SerialNumber:          big.NewInt(now.UnixNano()),
		Subject:               pkix.Name{CommonName: "MASQUE peer test CA"},
		NotBefore:             now.Add(-time.Hour),
		NotAfter:              now.AddDate(0, 1, 0),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}
	leaf := &x509.Certificate{
		SerialNumber: big.NewInt(now.UnixNano() + 1),
		Subject:      pkix.Name{CommonName: hosts[len(hosts)-1]},
		NotBefore:    ca.NotBefore,
		NotAfter:     ca.NotAfter,
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			leaf.IPAddresses = append(leaf.IPAddresses, ip)
		} else {
			leaf.DNSNames = append(leaf.DNSNames, h)
		}
	}
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return none, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return none, err
	}
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey)
	if err != nil {
		return none, err
	}
	leafDER, err := x509.CreateCertificate(rand.Reader, leaf, ca, key.Public(), caKey)
	if err != nil {
		return none, err
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return none, err
	}
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: leafDER})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
	caPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: caDER})
	err = errors.Join(
		os.WriteFile(filepath.Join(dir, "cert.pem"), certPEM, 0o644),
		os.WriteFile(filepath.Join(dir, "key.pem"), keyPEM, 0o600),
		os.WriteFile(filepath.Join(dir, "ca.pem"), caPEM, 0o644),
	)
	if err != nil {
		return none, err
	}
	return tls.X509KeyPair(certPEM, keyPEM)
}
