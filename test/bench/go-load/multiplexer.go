// A client of MultiplexCalls: many calls share one gRPC stream, and calls that wait together share one message.
// proto/INGEST_CLIENT.md describes the protocol, and what a client must add to survive the loss of a node.

package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	callsPerMessageMax = 1000
	// A message may have 1 MiB. This leaves room for the call that exceeds the target.
	messageBytesTarget = 512 << 10
)

type multiplexer struct {
	stream grpc.ClientStream
	unsent chan message // MultiplexedCall
	ended  context.Context

	mutex   sync.Mutex
	lastID  uint64
	waiting map[uint64]chan message // MultiplexedAnswer, by id
}

func newMultiplexer(ctx context.Context, conn *grpc.ClientConn) (*multiplexer, error) {
	both := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	stream, err := conn.NewStream(ctx, both, service+"MultiplexCalls")
	if err != nil {
		return nil, err
	}
	ended, end := context.WithCancelCause(ctx)
	m := &multiplexer{
		stream:  stream,
		unsent:  make(chan message, callsPerMessageMax),
		ended:   ended,
		waiting: map[uint64]chan message{},
	}
	go m.send()
	go func() { end(fmt.Errorf("MultiplexCalls has ended: %w", m.receive())) }()
	return m, nil
}

// call is safe for concurrent use.
func (m *multiplexer) call(ctx context.Context, called method, request message) (message, error) {
	answered := make(chan message, 1)
	m.mutex.Lock()
	m.lastID++
	id := m.lastID
	m.waiting[id] = answered
	m.mutex.Unlock()

	call := message{}.withNumber(1, id).withBytes(called.field, request)
	if deadline, ok := ctx.Deadline(); ok {
		call = call.withNumber(2, uint64(max(1, time.Until(deadline).Milliseconds()))) // timeout_ms
	}
	for unsent := m.unsent; ; {
		select {
		case unsent <- call:
			unsent = nil
		case answer := <-answered:
			if failure := answer.get(2); failure != nil { // error: code, message
				return nil, status.Error(codes.Code(failure.number(1)), string(failure.get(2)))
			}
			return answer.get(called.field), nil
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-m.ended.Done():
			return nil, context.Cause(m.ended)
		}
	}
}

// send puts all calls that wait into one message. It never waits for more.
func (m *multiplexer) send() {
	for {
		var calls message
		select {
		case first := <-m.unsent:
			calls = calls.withBytes(1, first)
		case <-m.ended.Done():
			return
		}
		for count := 1; len(m.unsent) > 0 && count < callsPerMessageMax && len(calls) < messageBytesTarget; count++ {
			calls = calls.withBytes(1, <-m.unsent)
		}
		if m.stream.SendMsg(calls) != nil {
			return // RecvMsg returns the cause.
		}
	}
}

// receive passes each answer to its caller, until the stream ends.
func (m *multiplexer) receive() error {
	for {
		var answers message
		if err := m.stream.RecvMsg(&answers); err != nil {
			return err
		}
		m.mutex.Lock()
		for answer := range answers.all(1) {
			id := answer.number(1)
			if answered, ok := m.waiting[id]; ok {
				answered <- answer
				delete(m.waiting, id)
			}
		}
		m.mutex.Unlock()
	}
}
