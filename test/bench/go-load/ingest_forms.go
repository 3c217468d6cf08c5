// How a node learns which streams it may write: the watch form lists and watches them, and the simple form reads before each upload.

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	streamsPerPage  = 1000
	progressSeconds = 5
	watchSilenceMax = 3 * progressSeconds * time.Second
	purgeStarted    = 4 // StreamEventType

	meanUploadInterval = 10 * time.Second
	leasePollInterval  = 200 * time.Millisecond
)

func (n *ingestNode) listStreams(s *session) {
	pageToken := ""
	for hasMore := true; hasMore && s.isOpen(); hasMore = pageToken != "" {
		// all_tenants, page_size, page_token, show_deleted
		request := message{}.withNumber(2, 1).withNumber(3, streamsPerPage).withString(4, pageToken).withNumber(5, 1)
		n.routing.repeat(s, callKind{prefersLeader: true, isUnary: true}, func(member int, _ func()) *failure {
			page, failed := n.invoke(member, service+"ListStreams", request)
			if failed == nil {
				pageToken = string(page.get(2))                // next_page_token
				raise(&s.knownRevision, int64(page.number(3))) // revision
			}
			return failed
		})
	}
}

// watchStreams returns when the session is lost.
func (n *ingestNode) watchStreams(s *session) {
	n.routing.repeat(s, callKind{}, func(member int, onProgress func()) *failure {
		ctx, cancel := context.WithCancel(s.ctx)
		defer cancel()
		silence := time.AfterFunc(watchSilenceMax, cancel)
		defer silence.Stop()
		call, failed := n.begin(ctx, member, service+"WatchStreams")
		if failed != nil {
			return failed
		}
		defer call.close()
		// start_revision, all_tenants, progress_interval
		call.sendLast(message{}.withNumber(1, uint64(s.knownRevision.Load())).withNumber(3, 1).withBytes(5, seconds(progressSeconds)))
		for isHeader := true; ; isHeader = false {
			response, failed := call.receive()
			if failed != nil {
				return failed
			}
			silence.Reset(watchSilenceMax)
			if !isHeader {
				onProgress()
			}
			s.applyWatched(response)
		}
	})
}

func (s *session) applyWatched(response message) {
	count("watch messages")
	s.watchHeardMs.Store(nowMs())
	for event := range response.get(3).all(1) {
		if event.number(1) == purgeStarted {
			s.purgeRevision.Store(int64(event.number(2))) // revision
		}
	}
	raise(&s.knownRevision, int64(response.number(1))) // revision
	s.wakeKeeper()
}

// readBeforeUploads returns when the session is lost.
func (n *ingestNode) readBeforeUploads(s *session) {
	for s.isOpen() {
		n.beginWait()
		request := message{}.withString(2, fmt.Sprintf("%s-%d", *prefix, rand.N(*records))).withNumber(5, 1) // name, for_writer
		n.routing.repeat(s, callKind{isUnary: true}, func(member int, _ func()) *failure {
			for s.isOpen() && !s.hasLease(nowMs()) {
				time.Sleep(leasePollInterval)
			}
			s.pinnedRevision.Store(s.knownRevision.Load())
			_, failed := n.invoke(member, getStream.path, request)
			s.pinnedRevision.Store(0)
			s.wakeKeeper()
			return failed
		})
		if s.hasLease(nowMs()) {
			n.endWait()
			time.Sleep(meanUploadInterval/2 + rand.N(meanUploadInterval))
		}
	}
}

// seconds is a google.protobuf.Duration.
func seconds(count uint64) message {
	return message{}.withNumber(1, count)
}
