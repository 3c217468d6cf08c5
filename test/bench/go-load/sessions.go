// Ingest sessions that behave like those of the library: each has a watch and a KeepAlive call, renews its lease, and reports
// when a purge starts. They upload nothing, so they have drained whatever they have seen.

package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	ingestService   = "/sexton.v1.IngestService/"
	ttlSeconds      = 30
	progressSeconds = 5
	frameInterval   = ttlSeconds * time.Second / 3
	purgeStarted    = 4 // StreamEventType
	// A node accepts 10,000 connections at most, and the benchmark needs some of its own.
	sessionsPerConnection = 2
	openedAtOnce          = 256
	openTriesMax          = 60
	// The library's defaults.
	firstPatience = 2 * time.Second
	backoffMin    = 25 * time.Millisecond
	backoffMax    = time.Second
)

// holdSessions returns when all sessions are open. They run until the program ends, and the loss of one ends it. Keep-alives go to the
// leader, which is the first endpoint, and the watches are spread over all.
func holdSessions(endpoints []string, count int) {
	var next atomic.Int64
	var openers sync.WaitGroup
	for range openedAtOnce {
		openers.Go(func() {
			for group := int(next.Add(1) - 1); group*sessionsPerConnection < count; group = int(next.Add(1) - 1) {
				// gRPC connects at the first call.
				var members []*grpc.ClientConn
				for _, endpoint := range endpoints {
					members = append(members, connect(endpoint))
				}
				for nth := group * sessionsPerConnection; nth < min(count, (group+1)*sessionsPerConnection); nth++ {
					openSession(members, group%len(members), fmt.Sprint("node-", nth))
				}
			}
		})
	}
	openers.Wait()
}

type session struct {
	id        string
	members   []*grpc.ClientConn
	seen      atomic.Uint64
	reportDue chan struct{}
	patience  time.Duration // For the answer to a keep-alive.
	leaseEnd  time.Time
}

func openSession(members []*grpc.ClientConn, watched int, nodeID string) {
	var opened message
	request := message{}.withString(1, nodeID).withBytes(2, seconds(ttlSeconds)) // node_id, ttl
	open := func() error {
		return members[0].Invoke(context.Background(), ingestService+"OpenSession", request, &opened)
	}
	err := open()
	for tries := 1; status.Code(err) == codes.ResourceExhausted && tries < openTriesMax; tries++ {
		time.Sleep(backoffMax/2 + rand.N(backoffMax/2))
		err = open()
	}
	check(err)
	s := &session{id: string(opened.get(1).get(1)), members: members, patience: firstPatience, reportDue: make(chan struct{}, 1)}
	s.seen.Store(opened.get(1).number(6)) // opened_revision
	var ready sync.WaitGroup
	ready.Add(2)
	go s.onAnyMember(watched, sync.OnceFunc(ready.Done), s.follow)
	go s.onAnyMember(0, sync.OnceFunc(ready.Done), s.keepAlive)
	ready.Wait()
}

// onAnyMember repeats a call for ever, as the library does: at once on the next member, and with a growing wait after each round.
func (s *session) onAnyMember(first int, onAnswer func(), call func(*grpc.ClientConn, func()) error) {
	failures := 0
	for at := first; ; at++ {
		err := call(s.members[at%len(s.members)], func() {
			failures = 0
			onAnswer()
		})
		if status.Code(err) == codes.FailedPrecondition {
			log.Fatal("a session has ended: ", err)
		}
		if failures++; failures%len(s.members) == 0 {
			step := min(backoffMax, backoffMin<<min(failures/len(s.members)-1, 10))
			time.Sleep(step/2 + rand.N(step/2))
		}
	}
}

func (s *session) follow(member *grpc.ClientConn, onAnswer func()) error {
	watch, err := member.NewStream(context.Background(), &grpc.StreamDesc{ServerStreams: true}, service+"WatchStreams")
	if err == nil {
		// start_revision, all_tenants, progress_interval
		err = watch.SendMsg(message{}.withNumber(1, s.seen.Load()).withNumber(3, 1).withBytes(5, seconds(progressSeconds)))
	}
	for err == nil {
		var response message
		if err = watch.RecvMsg(&response); err != nil {
			break
		}
		onAnswer()
		s.seen.Store(max(s.seen.Load(), response.number(1))) // revision
		for event := range response.get(3).all(1) {
			if event.number(1) == purgeStarted && len(s.reportDue) == 0 {
				s.reportDue <- struct{}{}
			}
		}
	}
	return err
}

func (s *session) keepAlive(member *grpc.ClientConn, onAnswer func()) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	impatience := time.AfterFunc(s.patience, cancel)
	defer func() {
		if impatience.Stop(); ctx.Err() != nil {
			s.patience = max(firstPatience, min(2*s.patience, time.Until(s.leaseEnd)/2))
		}
	}()
	frames, err := member.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, ingestService+"KeepAlive")
	if err != nil {
		return err
	}
	answers := make(chan error, 2)
	go func() {
		for err := error(nil); err == nil; answers <- err {
			err = frames.RecvMsg(new(message))
		}
	}()
	for sequence := uint64(1); ; sequence++ {
		sent, due := time.Now(), time.After(frameInterval)
		// session_id, sequence, drained_revision, counts_deletes. If this fails, RecvMsg returns the cause.
		_ = frames.SendMsg(message{}.withString(1, s.id).withNumber(2, sequence).withNumber(3, s.seen.Load()).withNumber(6, 1))
		if err := <-answers; err != nil {
			return err
		}
		impatience.Stop()
		s.patience, s.leaseEnd = firstPatience, sent.Add(ttlSeconds*time.Second)
		onAnswer()
		select {
		case <-due:
		case <-s.reportDue:
		case err := <-answers:
			return err
		}
		impatience.Reset(s.patience)
	}
}

// seconds is a google.protobuf.Duration.
func seconds(count uint64) message {
	return message{}.withNumber(1, count)
}
