package mysqltls_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/mysqltls"
)

// FuzzRelay lets a server and a client send any bytes, the client optionally within TLS. The relay
// must send the client a greeting that offers TLS or an error, close the server's connection, and
// leave no goroutine behind.
func FuzzRelay(f *testing.F) {
	for _, withTLS := range []bool{false, true} {
		credentials := packet(1, plain+"root")
		if withTLS {
			credentials = packet(2, secure+"root")
		}
		for _, fromServer := range [][]byte{
			slices.Concat(packet(0, greeting(false)), packet(2, "\x01\x03"), packet(3, "\x00ok"), packet(1, "row")),
			slices.Concat(packet(0, greeting(false)), packet(2, "\x01\x04"), packet(4, "\xff\x15\x04denied")),
			slices.Concat(packet(0, greeting(false)), packet(2, ""), []byte("\xff\xff\xff\xff")),
			slices.Concat(packet(0, greeting(true)), packet(2, "\x00ok")),
			packet(0, "\xff"),
			[]byte("HTTP/1.1 400 Bad Request\r\n"),
		} {
			f.Add(fromServer, slices.Concat(credentials, packet(3, "password"), packet(0, "\x03query")), withTLS)
			f.Add(fromServer, packet(1, ""), withTLS)
		}
	}
	c := newCertificates(f)
	c.client.InsecureSkipVerify = true // in a bubble, the certificate is not valid yet
	f.Fuzz(func(t *testing.T, fromServer, fromClient []byte, withTLS bool) {
		synctest.Test(t, func(t *testing.T) {
			var all sync.WaitGroup
			defer all.Wait()
			socket, server := net.Pipe()
			all.Go(func() { _, _ = server.Write(fromServer) })
			all.Go(func() { _, _ = io.Copy(io.Discard, server) }) // until the relay closes its end
			conn := mysqltls.Front(socket, "db:3306", c.cluster)
			defer func() { _ = conn.Close() }()
			_ = conn.SetDeadline(time.Now().Add(time.Minute))

			if greeted := readGreeting(t, conn); !greeted {
				return
			}
			client := conn
			if withTLS {
				_, _ = conn.Write(packet(1, secure))
				secured := tls.Client(conn, c.client)
				if err := secured.Handshake(); err != nil {
					t.Fatal(err)
				}
				client = secured
			}
			all.Go(func() { _, _ = client.Write(fromClient) })
			_, _ = io.Copy(io.Discard, conn) // below TLS, whose mutexes would stop the clock
		})
	})
}

// readGreeting reports whether the first packet is a greeting rather than an error.
func readGreeting(t *testing.T, conn net.Conn) bool {
	t.Helper()
	header := make([]byte, 4)
	_, _ = io.ReadFull(conn, header)
	payload := make([]byte, int(header[0])|int(header[1])<<8|int(header[2])<<16)
	if _, err := io.ReadFull(conn, payload); err != nil || len(payload) == 0 || header[3] != 0 {
		t.Fatalf("the first packet is %q %q, %v", header, payload, err)
	}
	if payload[0] == 0xff {
		return false
	}
	if _, rest, _ := bytes.Cut(payload, []byte{0}); payload[0] != 10 || len(rest) < 15 || rest[14]&0x08 == 0 {
		t.Fatalf("%q is not a greeting that offers TLS", payload)
	}
	return true
}
