// The parts of gRPC over HTTP/2 that lean.go and the channels share.

package main

import (
	"encoding/binary"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	// The flag and the length before each gRPC message.
	messageHeaderBytes = 5
	// HTTP/2's defaults.
	initialWindowBytes = 65_535
	headerTableBytes   = 4096
	receiveWindowBytes = 1 << 30
)

type header struct{ name, value string }

func callHeaders(scheme, endpoint, path string) []header {
	return []header{
		{":method", "POST"}, {":scheme", scheme}, {":path", path}, {":authority", endpoint},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	}
}

func encodeHeaders(encoder *hpack.Encoder, headers []header) {
	for _, each := range headers {
		check(encoder.WriteField(hpack.HeaderField{Name: each.name, Value: each.value}))
	}
}

// headerValue returns "" if the frame has no such header.
func headerValue(frame *http2.MetaHeadersFrame, name string) string {
	for _, field := range frame.Fields {
		if field.Name == name {
			return field.Value
		}
	}
	return ""
}

func withMessageHeader(request message) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
}
