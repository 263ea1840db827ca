package mysqltls

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"time"
)

// These are packets of the server in the method caching_sha2_password.
const (
	passwordCached = "\x01\x03" // the OK packet follows
	passwordNeeded = "\x01\x04" // within TLS, the client responds with its password in clear
)

// tlsOffHint explains an "Access denied" that follows passwordNeeded. MySQL without TLS expects an
// encrypted password there. TiDB accepts a clear one, so the password may also be wrong.
const tlsOffHint = "; simulator: MySQL with TLS switched off rejects even a correct password, so switch TLS on in the database server"

// login relays everything up to the server's verdict. A failure of the server becomes that
// verdict, so an error means that the client has failed or left.
func (r *relay) login() error {
	greeting, err := r.readGreeting()
	if err != nil {
		return r.blameServer(err, false)
	}
	if isKind(greeting, kindError) { // such as too many connections
		return r.client.write(greeting)
	}
	offered := capabilitiesOfGreeting(greeting)
	serverHasTLS := offered.hasTLS()
	offered.addTLS()
	if err := r.client.write(greeting); err != nil {
		return err
	}
	first, err := r.client.read()
	if err != nil {
		return err
	}
	if !capabilities(first).hasTLS() {
		return r.authenticate(first, "")
	}

	r.client.conn = tls.Server(r.pipe, r.config)
	credentials, err := r.client.read()
	if err != nil {
		return err
	}
	if !serverHasTLS {
		capabilities(credentials).removeTLS()
		return r.authenticate(credentials, tlsOffHint)
	}
	// The client may now send its password in clear, which MySQL accepts only within TLS.
	if err := r.server.write(first); err != nil {
		return r.blameServer(err, true)
	}
	r.server.conn = tls.Client(r.socket, &tls.Config{InsecureSkipVerify: true}) // a test server makes up its own certificate
	return r.authenticate(credentials, "")
}

// readGreeting returns the server's first packet, which is a greeting or an error.
func (r *relay) readGreeting() ([]byte, error) {
	payload, err := r.server.read()
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, errSilent
	case err != nil:
		return nil, err
	case !isKind(payload, kindError) && capabilitiesOfGreeting(payload) == nil:
		return nil, foreignError(payload)
	}
	_ = r.socket.SetReadDeadline(time.Time{})
	return payload, nil
}

// authenticate sends request to the server, and lets both sides take turns until the server
// accepts or rejects the login. hint is added to a rejection of a clear password.
func (r *relay) authenticate(request []byte, hint string) error {
	for sentPassword := false; ; {
		// If this fails because the server has left, the next read finds out why.
		_ = r.server.write(request)
		response, err := r.server.read()
		if err == nil && string(response) == passwordCached {
			if err := r.client.write(response); err != nil {
				return err
			}
			response, err = r.server.read()
		}
		if err != nil {
			return r.blameServer(err, true)
		}
		if sentPassword && bytes.HasPrefix(response, errorPrefix(numberAccessDenied)) {
			response = append(response, hint...)
		}
		if err := r.client.write(response); err != nil || isKind(response, kindOK) || isKind(response, kindError) {
			return err
		}
		sentPassword = string(response) == passwordNeeded
		if request, err = r.client.read(); err != nil {
			return err
		}
	}
}

var errSilent = fmt.Errorf("sent no MySQL greeting within %v", greetingTimeout)

// blameServer closes the server's connection, and sends the cause to the client as a MySQL error.
// Drivers would report a closed connection without a cause, and some would retry it.
func (r *relay) blameServer(cause error, greeted bool) error {
	_ = r.socket.Close()
	r.server.conn = r.socket // TLS may have buffered more
	remedy := "check that the address is that of a TiDB, MySQL or MariaDB server"
	if _, foreign := errors.AsType[foreignError](cause); !foreign && cause != errSilent {
		cause = fmt.Errorf("ended the connection during the login (%w)", cause)
		remedy = "wait until the server has started, or check its log"
	}
	return r.client.write(errorPacket(fmt.Errorf("the database server at %s %w; %s", r.address, cause, remedy), greeted))
}
