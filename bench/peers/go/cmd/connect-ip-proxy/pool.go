package main

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"
)

// pool assigns each client one address from every prefix.
type pool struct {
	prefixes []netip.Prefix // the address in each is the proxy's own

	mu   sync.Mutex
	used map[netip.Addr]bool
}

func newPools(list string) (*pool, error) {
	p := &pool{used: map[netip.Addr]bool{}}
	for text := range strings.SplitSeq(list, ",") {
		prefix, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, err
		}
		own := prefix.Masked().Addr().Next()
		p.used[own] = true
		p.prefixes = append(p.prefixes, netip.PrefixFrom(own, prefix.Bits()))
	}
	return p, nil
}

func (p *pool) own() []netip.Prefix { return p.prefixes }

// take returns one free address of each prefix, as /32 or /128.
func (p *pool) take() ([]netip.Prefix, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var taken []netip.Prefix
	for _, prefix := range p.prefixes {
		addr := prefix.Addr()
		for p.used[addr] {
			addr = addr.Next()
		}
		if !prefix.Contains(addr) {
			for _, t := range taken {
				delete(p.used, t.Addr())
			}
			return nil, fmt.Errorf("no free address in %s", prefix.Masked())
		}
		p.used[addr] = true
		taken = append(taken, netip.PrefixFrom(addr, addr.BitLen()))
	}
	return taken, nil
}

func (p *pool) give(back []netip.Prefix) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range back {
		delete(p.used, b.Addr())
	}
}
