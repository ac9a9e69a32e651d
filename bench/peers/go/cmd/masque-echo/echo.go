package main

import (
	"context"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/masque-go"

	"vexor.local/peers/masque-go/internal/dial"
	"vexor.local/peers/masque-go/internal/hist"
)

// Each datagram begins with a sequence number, its slot and its tunnel.
const headerSize = 16

// datagramConn is a tunnel or, with -direct, a plain UDP socket.
type datagramConn interface {
	Read(b []byte) (int, error)
	Write(b []byte) (int, error)
	Close() error
}

type tunnelConn struct{ *masque.Conn }

func (t tunnelConn) Read(b []byte) (int, error) {
	n, _, err := t.ReadFrom(b)
	return n, err
}

func (t tunnelConn) Write(b []byte) (int, error) { return t.WriteTo(b, nil) }

// A slot holds one outstanding datagram. seq is 0 while the slot is free:
// the response or the loss timer, whichever swaps it to 0, releases the slot.
type slot struct {
	seq  atomic.Uint64
	sent atomic.Int64 // Unix nanoseconds
}

type counters struct{ sent, received, lost, late, bad, failed atomic.Int64 }

type pinger struct {
	id    uint32
	conn  datagramConn
	slots []slot
	free  chan uint32
	done  chan struct{}

	measuring *atomic.Bool
	total     *counters
	rtt       hist.Histogram // read only after receive has ended
}

func newPinger(id uint32, conn datagramConn, window int, total *counters, measuring *atomic.Bool) *pinger {
	p := &pinger{
		id: id, conn: conn,
		slots:     make([]slot, window),
		free:      make(chan uint32, window),
		done:      make(chan struct{}),
		measuring: measuring,
		total:     total,
	}
	for i := range p.slots {
		p.free <- uint32(i)
	}
	return p
}

func (p *pinger) count(c *atomic.Int64) {
	if p.measuring.Load() {
		c.Add(1)
	}
}

func (p *pinger) send(size int) {
	buf := make([]byte, size)
	binary.BigEndian.PutUint32(buf[12:], p.id)
	for seq := uint64(1); ; seq++ {
		var i uint32
		select {
		case i = <-p.free:
		case <-p.done:
			return
		}
		binary.BigEndian.PutUint64(buf, seq)
		binary.BigEndian.PutUint32(buf[8:], i)
		p.slots[i].sent.Store(time.Now().UnixNano())
		p.slots[i].seq.Store(seq)
		p.count(&p.total.sent)
		if _, err := p.conn.Write(buf); err != nil {
			select {
			case <-p.done:
				return
			default:
				p.count(&p.total.failed) // the loss timer releases the slot
			}
		}
	}
}

func (p *pinger) receive(size int) {
	buf := make([]byte, 65536)
	for {
		n, err := p.conn.Read(buf)
		if err != nil {
			return
		}
		now := time.Now().UnixNano()
		if n != size || binary.BigEndian.Uint32(buf[12:]) != p.id {
			p.count(&p.total.bad)
			continue
		}
		seq, i := binary.BigEndian.Uint64(buf), binary.BigEndian.Uint32(buf[8:])
		if int(i) >= len(p.slots) {
			p.count(&p.total.bad)
			continue
		}
		sent := p.slots[i].sent.Load()
		if seq == 0 || !p.slots[i].seq.CompareAndSwap(seq, 0) {
			p.count(&p.total.late) // already counted as lost, or a duplicate
			continue
		}
		p.free <- i
		p.count(&p.total.received)
		if p.measuring.Load() {
			p.rtt.Add(time.Duration(now - sent))
		}
	}
}

func (p *pinger) reap(timeout time.Duration) {
	tick := time.NewTicker(timeout / 5)
	defer tick.Stop()
	for {
		select {
		case <-p.done:
			return
		case now := <-tick.C:
			for i := range p.slots {
				s := &p.slots[i]
				seq := s.seq.Load()
				if seq != 0 && now.UnixNano()-s.sent.Load() > int64(timeout) && s.seq.CompareAndSwap(seq, 0) {
					p.count(&p.total.lost)
					p.free <- uint32(i)
				}
			}
		}
	}
}

// openAll opens all tunnels, or with -direct as many sockets.
func openAll(ctx context.Context, proxy *dial.Proxy, o options) ([]datagramConn, func(), error) {
	var all []datagramConn
	if o.direct {
		closeAll := func() {}
		for range o.tunnels {
			c, err := net.Dial("udp", o.target)
			if err != nil {
				return nil, nil, err
			}
			all = append(all, c.(*net.UDPConn))
		}
		return all, closeAll, nil
	}
	conns, closeAll, err := connections(ctx, proxy, (o.tunnels+o.perConn-1)/o.perConn)
	if err != nil {
		return nil, nil, err
	}
	for i := range o.tunnels {
		t, err := conns[i/o.perConn].Tunnel(ctx, o.target)
		if err != nil {
			closeAll()
			return nil, nil, err
		}
		all = append(all, tunnelConn{t})
	}
	return all, closeAll, nil
}

func measureEcho(proxy *dial.Proxy, o options) (map[string]any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conns, closeAll, err := openAll(ctx, proxy, o)
	if err != nil {
		return nil, err
	}
	defer closeAll()

	var total counters
	var measuring atomic.Bool
	var senders, receivers sync.WaitGroup
	var pingers []*pinger
	for i, c := range conns {
		p := newPinger(uint32(i), c, o.window, &total, &measuring)
		pingers = append(pingers, p)
		senders.Go(func() { p.send(o.size) })
		senders.Go(func() { p.reap(o.lossTimeout) })
		receivers.Go(func() { p.receive(o.size) })
	}

	time.Sleep(o.warmup)
	selfBefore, proxyBefore, err := usage(o)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	measuring.Store(true)
	time.Sleep(o.duration)
	measuring.Store(false)
	seconds := time.Since(start).Seconds()
	selfAfter, proxyAfter, err := usage(o)
	if err != nil {
		return nil, err
	}

	for _, p := range pingers {
		close(p.done)
		p.conn.Close()
	}
	senders.Wait()
	receivers.Wait()
	var rtt hist.Histogram
	for _, p := range pingers {
		rtt.Merge(&p.rtt)
	}

	received := float64(total.received.Load())
	result := map[string]any{
		"tunnels": o.tunnels, "size": o.size, "window": o.window, "seconds": seconds,
		"sent": total.sent.Load(), "received": total.received.Load(), "lost": total.lost.Load(),
		"late": total.late.Load(), "bad": total.bad.Load(), "send_errors": total.failed.Load(),
		"pps": received / seconds, "bytes_per_s": received * float64(o.size) / seconds,
		"client": selfAfter.Sub(selfBefore),
	}
	addLatency(result, "rtt", &rtt)
	if o.pid != 0 {
		used := proxyAfter.Sub(proxyBefore)
		result["proxy"] = used
		result["proxy_cpu_us_per_echo"] = used.CPU() / max(received, 1) * 1e6
		result["proxy_cores"] = used.CPU() / seconds
	}
	return result, nil
}
