// One call on a link, unary or streaming.

package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"

	"golang.org/x/net/http2"
)

const (
	clusterUIDHeader  = "sexton-cluster-uid"
	unreadMessagesMax = 4
)

type linkCall struct {
	link       *link
	id         uint32
	ctx        context.Context
	clusterUID string
	partial    []byte       // The beginning of the next message.
	messages   chan message // It is closed after end is set.
	end        *failure
}

func (c *linkCall) send(request message) { c.write(request, false) }

func (c *linkCall) sendLast(request message) { c.write(request, true) }

// write ignores flow control, because requests are tiny, and only one at a time is unanswered.
func (c *linkCall) write(request message, isLast bool) {
	c.link.mutex.Lock()
	defer c.link.mutex.Unlock()
	if c.link.open[c.id] != nil {
		check(c.link.framer.WriteData(c.id, isLast, withMessageHeader(request)))
		c.link.flush()
	}
}

func (c *linkCall) receive() (message, *failure) {
	select {
	case received, isOpen := <-c.messages:
		if !isOpen {
			return nil, c.end
		}
		return received, nil
	case <-c.ctx.Done():
		return nil, timedOut
	}
}

func (c *linkCall) close() {
	c.link.mutex.Lock()
	defer c.link.mutex.Unlock()
	if c.link.open[c.id] != nil {
		delete(c.link.open, c.id)
		check(c.link.framer.WriteRSTStream(c.id, http2.ErrCodeCancel))
		c.link.flush()
	}
}

func (c *linkCall) handleData(data []byte) {
	c.partial = append(c.partial, data...)
	for len(c.partial) >= messageHeaderBytes {
		sizeBytes := messageHeaderBytes + int(binary.BigEndian.Uint32(c.partial[1:]))
		if len(c.partial) < sizeBytes {
			// A listing arrives in many frames, and would otherwise be copied again and again.
			c.partial = slices.Grow(c.partial, sizeBytes-len(c.partial))
			return
		}
		select {
		case c.messages <- c.partial[messageHeaderBytes:sizeBytes]:
		case <-c.ctx.Done():
		}
		c.partial = bytes.Clone(c.partial[sizeBytes:])
	}
}

// The caller of handleHeaders holds the link's mutex.
func (c *linkCall) handleHeaders(frame *http2.MetaHeadersFrame) {
	if uid := headerValue(frame, clusterUIDHeader); uid != "" {
		c.clusterUID = uid
	}
	if !frame.StreamEnded() {
		return
	}
	end := failureOf(frame)
	if end.code != statusOK {
		// The sending half of a keep-alive is still open.
		check(c.link.framer.WriteRSTStream(c.id, http2.ErrCodeNo))
	}
	c.finish(end)
}

// The caller of finish holds the link's mutex.
func (c *linkCall) finish(end *failure) {
	delete(c.link.open, c.id)
	c.end = end
	close(c.messages)
}
