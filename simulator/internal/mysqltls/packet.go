package mysqltls

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
)

const (
	headerSize = 4 // three bytes of length, then the sequence number
	// maxPayload is far above any login packet. As a header, text gives a larger length, so it is rejected at once.
	maxPayload = 128 << 10
)

// The first byte of a server's packet gives its kind.
const (
	kindOK       = 0x00
	kindGreeting = 0x0a
	kindError    = 0xff
)

// peer is the client or the server during the login. Each counts its packets separately, because a
// server without TLS does not see the request for it.
type peer struct {
	conn     net.Conn
	sequence byte // of the next packet in either direction
}

// foreignError is the start of data that is not a MySQL login.
type foreignError []byte

func (e foreignError) Error() string {
	return fmt.Sprintf("does not speak the MySQL protocol: it sent %q", []byte(e[:min(len(e), 20)]))
}

// read returns the payload of the next packet.
func (p *peer) read() ([]byte, error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(p.conn, header[:]); err != nil {
		return nil, err
	}
	size := int(header[0]) | int(header[1])<<8 | int(header[2])<<16
	if size > maxPayload {
		return nil, foreignError(header[:])
	}
	p.sequence = header[3] + 1
	payload := make([]byte, size)
	_, err := io.ReadFull(p.conn, payload)
	return payload, err
}

func (p *peer) write(payload []byte) error {
	header := binary.LittleEndian.AppendUint32(nil, uint32(len(payload))|uint32(p.sequence)<<24)
	p.sequence++
	_, err := p.conn.Write(append(header, payload...))
	return err
}

func isKind(payload []byte, kind byte) bool { return len(payload) > 0 && payload[0] == kind }

// capabilities is the part of a packet that starts with its capability flags.
type capabilities []byte

const (
	capabilitiesSize = 2
	tlsBit           = 0x08 // CLIENT_SSL, in the second byte
)

// capabilitiesOfGreeting returns nil if payload is not a Protocol::HandshakeV10.
func capabilitiesOfGreeting(payload []byte) capabilities {
	const offset = 4 + 8 + 1 // the connection ID, the salt and a zero follow the version
	_, rest, _ := bytes.Cut(payload, []byte{0})
	if !isKind(payload, kindGreeting) || len(rest) < offset+capabilitiesSize {
		return nil
	}
	return rest[offset:]
}

func (c capabilities) hasTLS() bool { return len(c) >= capabilitiesSize && c[1]&tlsBit != 0 }

func (c capabilities) addTLS() { c[1] |= tlsBit }

func (c capabilities) removeTLS() {
	if c.hasTLS() {
		c[1] &^= tlsBit
	}
}

// MySQL's error numbers. Client libraries reject a packet with one of their own, such as 2013.
const (
	numberHandshake    = 1043
	numberAccessDenied = 1045
)

func errorPrefix(number uint16) []byte {
	return binary.LittleEndian.AppendUint16([]byte{kindError}, number)
}

// errorPacket returns an ERR_Packet. Clients expect its SQL state only after a greeting.
func errorPacket(reason error, greeted bool) []byte {
	payload := errorPrefix(numberHandshake)
	if greeted {
		payload = append(payload, "#08S01"...)
	}
	return fmt.Appendf(payload, "simulator: %v", reason)
}
