// One ingest node. It opens a session, and a new one whenever it has lost its session.

package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
)

const (
	ingestService  = "/sexton.v1.IngestService/"
	clusterService = "/sexton.v1.ClusterService/"

	libraryTryTimeout = 2 * time.Second
	simpleTryTimeout  = 5 * time.Second
)

// A gradual start only prepares a scene. It opens few sessions at a time, so that it cannot overload the cluster.
var gradualOpens = make(chan struct{}, 48)

type ingestNode struct {
	name           string
	channels       [memberCount]channel
	routing        routing
	clusterUID     atomic.Value // A string, from the first answer.
	session        atomic.Pointer[session]
	waitingSinceMs atomic.Int64 // 0 while no upload waits.
	renewedMs      atomic.Int64 // When the last answered keep-alive was sent.
}

func newIngestNode(id int, endpoints []string, authorization string) *ingestNode {
	n := &ingestNode{name: fmt.Sprint("node-", id), routing: routing{endpoints: endpoints, first: id % memberCount, leader: noMember, outage: newOutage()}}
	n.clusterUID.Store("")
	for member, endpoint := range endpoints {
		n.channels[member] = channel{endpoint: endpoint, authorization: authorization, outage: n.routing.outage}
	}
	return n
}

func (n *ingestNode) run() {
	for isGradual := *ramp > 0; ; isGradual = false {
		n.beginWait()
		s := n.openSession(isGradual)
		n.session.Store(s)
		go n.keepAlive(s)
		if isSimpleForm() {
			n.readBeforeUploads(s)
		} else {
			if !isGradual {
				n.listStreams(s)
			}
			n.watchStreams(s)
		}
	}
}

func (n *ingestNode) beginWait() { n.waitingSinceMs.CompareAndSwap(0, nowMs()) }

func (n *ingestNode) endWait() {
	if sinceMs := n.waitingSinceMs.Swap(0); sinceMs > 0 {
		raise(&longestEndedWaitMs, nowMs()-sinceMs)
	}
}

func (n *ingestNode) openSession(isGradual bool) *session {
	if isGradual {
		gradualOpens <- struct{}{}
		defer func() { <-gradualOpens }()
	}
	s, sent := newSession(), time.Now()
	request := message{}.withString(1, n.name).withString(4, uuid.NewString()) // node_id, request_id
	n.routing.repeat(s, callKind{prefersLeader: true, isUnary: true}, func(member int, _ func()) *failure {
		if isSimpleForm() {
			sent = time.Now() // The library counts its lease from the first try instead.
		}
		answer, failed := n.invoke(member, ingestService+"OpenSession", request)
		if failed != nil {
			return failed
		}
		s.id = string(answer.get(1).get(1))                   // session.session_id
		s.knownRevision.Store(int64(answer.get(1).number(6))) // session.opened_revision
		if !isSimpleForm() {
			go n.discoverLeader(member)
		}
		return nil
	})
	s.renew(sent)
	return s
}

func (n *ingestNode) discoverLeader(member int) {
	answer, failed := n.invoke(member, clusterService+"GetNodeStatus", nil)
	if failed != nil {
		failed.count()
		return
	}
	n.routing.learnLeader(string(answer.get(8))) // leader_address
}

func (n *ingestNode) begin(ctx context.Context, member int, path string) (*linkCall, *failure) {
	return n.channels[member].begin(ctx, path, n.clusterUID.Load().(string))
}

// invoke makes one try of a unary call.
func (n *ingestNode) invoke(member int, path string, request message) (message, *failure) {
	timeout := libraryTryTimeout
	if isSimpleForm() {
		timeout = simpleTryTimeout
	}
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
