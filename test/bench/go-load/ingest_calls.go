// The unary calls of an ingest node. The models are call-runner.ts and leader-discovery.ts in src/client/calls.

package main

import (
	"context"
	"time"
)

const (
	libraryTryTimeout  = 2 * time.Second
	libraryCallTimeout = 10 * time.Second
	simpleTryTimeout   = 5 * time.Second
	leaderStaleAfter   = 10 * time.Second
	discoveryGap       = time.Second
)

// call makes a call as the library does, with as many tries as its time allows.
func (n *ingestNode) call(s *session, path string, request message, timeout time.Duration) (answer message, failed *failure) {
	until, tries, timeouts := time.Now().Add(timeout), 0, 0
	kind := callKind{prefersLeader: true, isUnary: true, until: &until}
	failed = n.routing.repeat(s, kind, func(member int, _ func()) *failure {
		began, limit := time.Now(), tryLimit(time.Until(until), tries)
		tries++
		failed := n.channels[member].awaitAttempt(min(tryConnectTimeout, limit))
		if failed == nil {
			answer, failed = n.invoke(member, path, request, min(answerWait(time.Since(began), timeouts), limit-time.Since(began)))
		}
		if failed == nil {
			go n.discoverLeader(member)
		} else if failed.isTimeout() {
			timeouts++
		}
		return failed
	})
	return answer, failed
}

func (n *ingestNode) discoverLeader(member int) {
	if n.routing.knowsLeaderSince(time.Now().Add(-leaderStaleAfter)) || !n.discovery.TryLock() {
		return
	}
	defer n.discovery.Unlock()
	gap := time.After(discoveryGap)
	if answer, failed := n.invoke(member, clusterService+"GetNodeStatus", nil, libraryTryTimeout); failed != nil {
		failed.count()
	} else {
		n.routing.learnLeader(string(answer.get(8))) // leader_address
	}
	<-gap
}

// invoke makes one try of a unary call.
func (n *ingestNode) invoke(member int, path string, request message, timeout time.Duration) (message, *failure) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	call, failed := n.begin(ctx, member, path)
	if failed != nil {
		return nil, failed
	}
	defer call.close()
	call.sendLast(request)
	answer, failed := call.receive()
	if failed != nil {
		return nil, failed
	}
	// The answer has decided the call. Closing it before its trailers arrive would cost the member a reset.
	if _, end := call.receive(); end != nil && end.code == statusOK {
		n.clusterUID.CompareAndSwap("", call.clusterUID)
	}
	return answer, nil
}
