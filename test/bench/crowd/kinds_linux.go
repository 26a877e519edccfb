package crowd

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	// streams and frameBytes are what the node allows in HTTP/2.
	streams, frameBytes = 16, 16 << 10
	// helloBytes, headerBytes and formBytes are a little less than it allows.
	helloBytes, headerBytes, formBytes = 32_000, 60_000, 60_000
)

// action is what a member of the crowd does on its connection before it stops.
type action func(net.Conn) error

// kind is a way in which a crowd behaves. DNS and WHOIS are the plain ports.
type kind struct {
	name                  string
	atEPP, atPlain, atWeb action
}

func listKinds() []kind {
	return []kind{
		{"silent", sendNothing, sendNothing, sendNothing},
		{"half a handshake", beginHandshake, beginQuery, beginHandshake},
		{"idle after a page", beginHandshake, beginQuery, fetchPage},
		{"half the headers", beginHandshake, beginQuery, beginHeaders},
		{"half the forms", beginHandshake, beginQuery, beginForms},
		{"unread answers", beginHandshake, beginQuery, leaveAnswersUnread},
	}
}

func sendNothing(net.Conn) error { return nil }

func beginQuery(conn net.Conn) error {
	_, err := conn.Write([]byte{1})
	return err
}

// beginHandshake sends two records of a ClientHello that announces 64 KiB.
func beginHandshake(conn net.Conn) error {
	const size = helloBytes / 2
	record := append([]byte{22, 3, 1, size >> 8, size & 0xff, 1, 0, 0xff, 0xff}, make([]byte, size-4)...)
	_, err := conn.Write(bytes.Repeat(record, 2))
	return err
}

// secure checks no certificate, since all goes to the benchmark's own node.
func secure(conn net.Conn, protocol string) *tls.Conn {
	return tls.Client(conn, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{protocol}, CurvePreferences: []tls.CurveID{tls.X25519}})
}

// ask sends a request in HTTP/1.1, and returns the status of the answer.
func ask(conn io.ReadWriter, request string) (status int, err error) {
	if _, err := io.WriteString(conn, request); err != nil {
		return 0, err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0, err
	}
	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, errors.Join(err, response.Body.Close())
}

const pageRequest = "GET /login HTTP/1.1\r\nHost: localhost\r\n\r\n"

func fetchPage(conn net.Conn) error {
	_, err := ask(secure(conn, "http/1.1"), pageRequest)
	return err
}

func beginHeaders(conn net.Conn) error {
	_, err := io.WriteString(secure(conn, "http/1.1"), "GET /login HTTP/1.1\r\nHost: localhost\r\nCookie: "+strings.Repeat("a", headerBytes))
	return err
}

// openStreams begins as many requests in HTTP/2 as the node allows. It gives the node no window for
// the answers.
func openStreams(conn net.Conn, method string) (*http2.Framer, error) {
	secured := secure(conn, "h2")
	if _, err := io.WriteString(secured, http2.ClientPreface); err != nil {
		return nil, err
	}
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	framer := http2.NewFramer(secured, secured)
	err := framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize})
	for n := range uint32(streams) {
		block.Reset()
		for _, field := range [][2]string{
			{":method", method}, {":scheme", "https"}, {":authority", "localhost"}, {":path", "/login"}, {"content-type", "application/x-www-form-urlencoded"},
		} {
			_ = encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}) // it goes to memory
		}
		headers := http2.HeadersFrameParam{StreamID: 2*n + 1, BlockFragment: block.Bytes(), EndHeaders: true, EndStream: method == http.MethodGet}
		err = errors.Join(err, framer.WriteHeaders(headers))
	}
	return framer, err
}

func leaveAnswersUnread(conn net.Conn) error {
	_, err := openStreams(conn, http.MethodGet)
	return err
}

// beginForms sends most of a form on each stream, as far as the node's window allows.
func beginForms(conn net.Conn) error {
	framer, err := openStreams(conn, http.MethodPost)
	if err != nil {
		return err
	}
	window := 65535 // RFC 9113 section 6.9.2
	piece := bytes.Repeat([]byte("a"), min(frameBytes, formBytes/4))
	for n := range uint32(streams * formBytes / len(piece)) {
		if window < len(piece) {
			granted, err := readWindowUpdates(framer)
			if err != nil {
				return err
			}
			window += granted
		}
		if window < len(piece) {
			return nil
		}
		window -= len(piece)
		if err := framer.WriteData(2*(n%streams)+1, false, piece); err != nil {
			return err
		}
	}
	return nil
}

// readWindowUpdates returns what the node adds to the connection's window until it has answered a ping.
func readWindowUpdates(framer *http2.Framer) (granted int, err error) {
	if err := framer.WritePing(false, [8]byte{}); err != nil {
		return 0, err
	}
	for {
		frame, err := framer.ReadFrame()
		if err != nil {
			return 0, err
		}
		if update, isUpdate := frame.(*http2.WindowUpdateFrame); isUpdate && update.StreamID == 0 {
			granted += int(update.Increment)
		}
		if frame.Header().Type == http2.FramePing {
			return granted, nil
		}
	}
}
