// udp-echo echoes UDP datagrams in batches (recvmmsg, sendmmsg).
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net"
	"os"
	"sync/atomic"

	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"

	"vexor.local/peers/masque-go/internal/proc"
)

// batchConn is what ipv4.PacketConn and ipv6.PacketConn share.
type batchConn interface {
	ReadBatch(ms []ipv4.Message, flags int) (int, error)
	WriteBatch(ms []ipv4.Message, flags int) (int, error)
}

func main() {
	bind := flag.String("b", "127.0.0.1:9999", "UDP `address` to listen on")
	batch := flag.Int("batch", 64, "datagrams per system call")
	replySize := flag.Int("reply-size", 0, "size of each reply, 0 = that of the datagram received")
	buffer := flag.Int("buffer", 4<<20, "socket buffer bytes")
	flag.Parse()

	addr, err := net.ResolveUDPAddr("udp", *bind)
	if err != nil {
		log.Fatal(err)
	}
	sock, err := net.ListenUDP("udp", addr)
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(sock.SetReadBuffer(*buffer), sock.SetWriteBuffer(*buffer)); err != nil {
		log.Fatal(err)
	}
	var conn batchConn = ipv4.NewPacketConn(sock)
	if addr.IP != nil && addr.IP.To4() == nil {
		conn = ipv6.NewPacketConn(sock)
	}
	var echoed, dropped atomic.Int64
	go echo(conn, *batch, *replySize, &echoed, &dropped)
	proc.WaitForStop()
	json.NewEncoder(os.Stdout).Encode(map[string]int64{"echoed": echoed.Load(), "dropped": dropped.Load()})
}

func echo(conn batchConn, batch, replySize int, echoed, dropped *atomic.Int64) {
	storage := make([][]byte, batch)
	msgs := make([]ipv4.Message, batch)
	for i := range msgs {
		storage[i] = make([]byte, 65536)
		msgs[i].Buffers = [][]byte{nil}
	}
	for {
		for i := range msgs {
			msgs[i].Buffers[0] = storage[i]
		}
		n, err := conn.ReadBatch(msgs, 0)
		if err != nil {
			log.Fatal(err)
		}
		for i := range msgs[:n] {
			size := replySize
			if size == 0 {
				size = msgs[i].N
			}
			msgs[i].Buffers[0] = storage[i][:size]
		}
		for out := msgs[:n]; len(out) > 0; {
			sent, err := conn.WriteBatch(out, 0)
			if err != nil { // the first one cannot be sent: skip it
				dropped.Add(1)
				sent = 1
			} else {
				echoed.Add(int64(sent))
			}
			out = out[sent:]
		}
	}
}
