// Unary gRPC calls written directly as HTTP/2 frames. grpc-go needs about as much CPU time for a call as etcd does to answer it, so
// on the servers' own machine it could not offer several times their capacity.

package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"math"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var errClosed = status.Error(codes.Unavailable, "connection closed before the call was sent")

// An invoker makes unary calls. Both leanClient and grpc.ClientConn are invokers.
type invoker interface {
	Invoke(ctx context.Context, path string, request, response any, _ ...grpc.CallOption) error
}

// A leanClient opens a new connection when the server has closed the previous one.
type leanClient struct {
	mutex sync.Mutex
	conn  *leanConn
}

func (l *leanClient) Invoke(ctx context.Context, path string, request, response any, _ ...grpc.CallOption) error {
	l.mutex.Lock()
	if l.conn.isClosed.Load() {
		l.conn = connectLean(l.conn.endpoint)
	}
	conn := l.conn
	l.mutex.Unlock()
	return conn.call(ctx, path, request.(message), response.(*message))
}

type leanCall struct {
	answer []byte
	ended  chan error
}

type leanConn struct {
	endpoint string
	unsent   chan struct{}
	isClosed atomic.Bool

	mutex      sync.Mutex
	frames     bytes.Buffer // Not yet written to the socket.
	framer     *http2.Framer
	block      bytes.Buffer
	encoder    *hpack.Encoder
	nextID     uint32
	open       map[uint32]*leanCall
	openMax    int
	sendWindow int
	hasRoom    *sync.Cond
}

func connectLean(endpoint string) *leanConn {
	socket, err := net.Dial("tcp", endpoint)
	check(err)
	c := &leanConn{endpoint: endpoint, unsent: make(chan struct{}, 1), nextID: 1, open: map[uint32]*leanCall{}}
	c.openMax, c.sendWindow, c.hasRoom = math.MaxInt, initialWindowBytes, sync.NewCond(&c.mutex)
	c.framer, c.encoder = http2.NewFramer(&c.frames, bufio.NewReader(socket)), hpack.NewEncoder(&c.block)
	c.framer.ReadMetaHeaders = hpack.NewDecoder(headerTableBytes, nil)
	c.frames.WriteString(http2.ClientPreface)
	check(c.framer.WriteSettings())
	// Enough for every answer of a measurement.
	check(c.framer.WriteWindowUpdate(0, receiveWindowBytes))
	c.flushSoon()
	go c.send(socket)
	go c.receive(socket)
	return c
}

func (c *leanConn) call(ctx context.Context, path string, request message, response *message) error {
	call := &leanCall{ended: make(chan error, 1)}
	id, err := c.begin(ctx, path, withMessageHeader(request), call)
	if err != nil {
		return err
	}
	select {
	case err := <-call.ended:
		if err == nil {
			*response = call.answer[messageHeaderBytes:]
		}
		return err
	case <-ctx.Done():
		c.mutex.Lock()
		defer c.mutex.Unlock()
		if c.end(id, nil) {
			check(c.framer.WriteRSTStream(id, http2.ErrCodeCancel))
			c.flushSoon()
		}
		return ctx.Err()
	}
}

func (c *leanConn) begin(ctx context.Context, path string, body []byte, call *leanCall) (uint32, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for !c.isClosed.Load() && (len(c.open) >= c.openMax || c.sendWindow < len(body)) {
		c.hasRoom.Wait()
	}
	if c.isClosed.Load() {
		return 0, errClosed
	}
	// The next call that waits may fit too.
	c.hasRoom.Signal()
	until, _ := ctx.Deadline()
	leftMs := time.Until(until).Milliseconds()
	if leftMs <= 0 {
		return 0, context.DeadlineExceeded
	}
	c.block.Reset()
	encodeHeaders(c.encoder, callHeaders("http", c.endpoint, path))
	encodeHeaders(c.encoder, []header{{"grpc-timeout", fmt.Sprint(leftMs, "m")}})
	id := c.nextID
	c.nextID += 2
	c.open[id] = call
	c.sendWindow -= len(body)
	check(c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: c.block.Bytes(), EndHeaders: true}))
	check(c.framer.WriteData(id, true, body))
	c.flushSoon()
	return id, nil
}

// end reports whether the call was still open. The caller holds the mutex.
func (c *leanConn) end(id uint32, err error) bool {
	call, isOpen := c.open[id]
	if isOpen {
		delete(c.open, id)
		call.ended <- err
		c.hasRoom.Signal()
	}
	return isOpen
}

func (c *leanConn) flushSoon() {
	select {
	case c.unsent <- struct{}{}:
	default:
	}
}

func (c *leanConn) send(socket net.Conn) {
	var frames []byte
	for range c.unsent {
		c.mutex.Lock()
		frames = append(frames[:0], c.frames.Bytes()...)
		c.frames.Reset()
		c.mutex.Unlock()
		if _, err := socket.Write(frames); err != nil {
			return // receive notices it too.
		}
	}
}

func (c *leanConn) receive(socket net.Conn) {
	defer socket.Close()
	for !c.isClosed.Load() {
		frame, err := c.framer.ReadFrame()
		c.mutex.Lock()
		if err == nil {
			c.handle(frame)
		} else {
			c.close(err)
		}
		c.mutex.Unlock()
	}
}

func (c *leanConn) handle(frame http2.Frame) {
	id := frame.Header().StreamID
	switch frame := frame.(type) {
	case *http2.DataFrame:
		if call, isOpen := c.open[id]; isOpen {
			call.answer = append(call.answer, frame.Data()...)
		}
	case *http2.MetaHeadersFrame:
		if frame.StreamEnded() {
			c.end(id, statusOf(frame))
		}
	case *http2.RSTStreamFrame:
		c.end(id, status.Error(codes.Unavailable, frame.ErrCode.String()))
	case *http2.WindowUpdateFrame:
		if id == 0 {
			c.sendWindow += int(frame.Increment)
			c.hasRoom.Signal()
		}
	case *http2.SettingsFrame:
		if !frame.IsAck() {
			if limit, isSet := frame.Value(http2.SettingMaxConcurrentStreams); isSet {
				c.openMax = int(limit)
			}
			check(c.framer.WriteSettingsAck())
			c.flushSoon()
		}
	case *http2.PingFrame:
		if !frame.IsAck() {
			check(c.framer.WritePing(true, frame.Data))
			c.flushSoon()
		}
	case *http2.GoAwayFrame:
		c.close(frame.ErrCode)
	}
}

func (c *leanConn) close(cause any) {
	c.isClosed.Store(true)
	for id := range c.open {
		c.end(id, status.Errorf(codes.Unavailable, "connection closed: %v", cause))
	}
	c.hasRoom.Broadcast()
}

func statusOf(trailers *http2.MetaHeadersFrame) error {
	for _, field := range trailers.Fields {
		if code, err := strconv.Atoi(field.Value); field.Name == "grpc-status" && err == nil {
			return status.Error(codes.Code(code), "") // nil for OK.
		}
	}
	return status.Error(codes.Internal, "the answer has no status")
}
