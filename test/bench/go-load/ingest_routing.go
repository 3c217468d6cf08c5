// Which member an ingest node tries next, and when. The model is src/client/calls/leader-routing.ts of 1.1.0, with its defaults.
// The simple form stays with one member until that member fails.

package main

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	noMember      = -1
	backoffMin    = 25 * time.Millisecond
	backoffMax    = time.Second
	cooldownMin   = 100 * time.Millisecond
	cooldownMax   = 2 * time.Second
	simpleBackoff = time.Second / memberCount
	// Every wait has reached its maximum by then, and more doublings could overflow.
	doublingsMax = 12
)

type callKind struct{ prefersLeader, isUnary bool }

type memberSet [memberCount]bool

type routing struct {
	endpoints []string
	outage    *outage

	mutex         sync.Mutex
	first, leader int
	failures      [memberCount]int
	cooldownEnds  [memberCount]time.Time
}

// repeat tries until a try succeeds or the session is lost. It tries each member at once, and waits after each such round.
// A streaming call resets that wait with onProgress.
func (r *routing) repeat(s *session, kind callKind, try func(member int, onProgress func()) *failure) {
	var tried memberSet
	for rounds := 0; s.isOpen(); {
		if r.outage.awaitEnd() {
			// A real node would be somewhere in its backoff.
			time.Sleep(rand.N(backoffMax))
		}
		member := r.pick(kind, tried)
		tried[member] = true
		failed := try(member, func() {
			rounds, tried = 0, memberSet{}
			tried[member] = true
		})
		if failed == nil || !s.isOpen() {
			return
		}
		failed.count()
		r.learnFailure(member, failed)
		r.learnLeader(failed.leaderAddress)
		requestedWait := failed.retryDelay + rand.N(failed.retryDelay/4+1)
		switch {
		case failed.reason == "SESSION_EXPIRED":
			s.lose()
		case isSimpleForm():
			time.Sleep(max(requestedWait, simpleBackoff))
		case !slices.Contains(tried[:], false) || (kind.isUnary && requestedWait > 0):
			step := min(backoffMax, backoffMin<<min(rounds, doublingsMax))
			time.Sleep(max(requestedWait, step/2+rand.N(step/2)))
			rounds, tried = rounds+1, memberSet{}
		}
	}
}

func (r *routing) pick(kind callKind, tried memberSet) int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if isSimpleForm() {
		return r.first
	}
	isAvailable := func(member int) bool { return !tried[member] && time.Now().After(r.cooldownEnds[member]) }
	if kind.prefersLeader && r.leader != noMember && isAvailable(r.leader) {
		return r.leader
	}
	soonest := noMember
	for step := range memberCount {
		member := (r.first + step) % memberCount
		if isAvailable(member) {
			return member
		}
		if !tried[member] && (soonest == noMember || r.cooldownEnds[member].Before(r.cooldownEnds[soonest])) {
			soonest = member
		}
	}
	return soonest
}

func (r *routing) learnLeader(address string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if member := slices.Index(r.endpoints, address); member >= 0 {
		r.leader = member
	}
}

func (r *routing) learnFailure(member int, failed *failure) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	reason := failed.reason
	isDown := reason == "" || reason == "NODE_STOPPING" || reason == "DEADLINE_EXCEEDED"
	if isDown {
		r.cooldownEnds[member] = time.Now().Add(min(cooldownMax, cooldownMin<<min(r.failures[member], doublingsMax)))
		r.failures[member]++
	} else {
		r.failures[member], r.cooldownEnds[member] = 0, time.Time{}
	}
	if r.leader == member && (isDown || reason == "NO_LEADER" || reason == "NOT_LEADER") {
		r.leader = noMember
	}
	if isSimpleForm() && r.first == member && reason != "SESSION_NOT_READY" {
		r.first = (member + 1) % memberCount
	}
}
