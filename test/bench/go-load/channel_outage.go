// Keeps the nodes that have no connection from slowing down those that have one. Real nodes do not share a CPU, and these do.

package main

import (
	"runtime"
	"sync"
	"time"
)

// outage counts the channels of a node that fail every call at once. While all do, no try reaches a member, and none needs to be made.
type outage struct {
	changed sync.Cond
	failing int
}

func newOutage() *outage { return &outage{changed: sync.Cond{L: &sync.Mutex{}}} }

func (o *outage) add(channels int) {
	o.changed.L.Lock()
	defer o.changed.L.Unlock()
	o.failing += channels
	o.changed.Broadcast()
}

func (o *outage) awaitEnd() (hasWaited bool) {
	o.changed.L.Lock()
	defer o.changed.L.Unlock()
	for ; o.failing == memberCount; hasWaited = true {
		o.changed.Wait()
	}
	return hasWaited
}

var dialTurn = make(chan struct{}, 1)

// awaitDialTurn lets all other goroutines run between two attempts to connect. The counts show if that has held attempts back.
func awaitDialTurn() time.Time {
	due := time.Now()
	dialTurn <- struct{}{}
	runtime.Gosched()
	<-dialTurn
	if time.Since(due) > time.Second {
		count("attempts to connect that began over 1 s late")
	}
	return time.Now()
}
