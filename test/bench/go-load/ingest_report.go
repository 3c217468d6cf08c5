// What the ingest nodes report to the benchmark, as lines of JSON. ../sessions/report.ts explains the fields.

package main

import (
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	reportInterval = 200 * time.Millisecond
	// Some nodes of the simple form are always in the middle of a read. They count as ready for this long.
	ordinaryReadMs = 1000
)

type report struct {
	ReadyNodes    int            `json:"readyNodes"`
	ServedSinceMs int64          `json:"servedSinceMs"`
	WaitMs        int64          `json:"waitMs"`
	LateMs        int64          `json:"lateMs"`
	LostSessions  int64          `json:"lostSessions"`
	Counts        map[string]int `json:"counts"`
}

var (
	lostSessions       atomic.Int64
	longestEndedWaitMs atomic.Int64
	countsMutex        sync.Mutex
	counts             = map[string]int{}
)

func count(what string) {
	countsMutex.Lock()
	defer countsMutex.Unlock()
	counts[what]++
}

func takeCounts() map[string]int {
	countsMutex.Lock()
	defer countsMutex.Unlock()
	taken := counts
	counts = map[string]int{}
	return taken
}

func printReports(nodes []*ingestNode) {
	output := json.NewEncoder(os.Stdout)
	for previous := time.Now(); ; {
		time.Sleep(reportInterval)
		late := time.Since(previous) - reportInterval
		previous = time.Now()
		check(output.Encode(reportOn(nodes, late)))
	}
}

func reportOn(nodes []*ingestNode, late time.Duration) report {
	atMs := nowMs()
	r := report{ServedSinceMs: atMs, LateMs: late.Milliseconds(), LostSessions: lostSessions.Load(), Counts: takeCounts()}
	for _, n := range nodes {
		s := n.session.Load()
		r.ServedSinceMs = min(r.ServedSinceMs, n.renewedMs.Load())
		if s != nil && !isSimpleForm() {
			r.ServedSinceMs = min(r.ServedSinceMs, s.watchHeardMs.Load())
			// The watch form begins an upload without a call. Each report therefore stands for one attempt.
			if s.hasLease(atMs) && s.watchHeardMs.Load() > 0 {
				n.endWait()
			} else {
				n.beginWait()
			}
		}
		sinceMs := n.waitingSinceMs.Load()
		if sinceMs > 0 {
			r.WaitMs = max(r.WaitMs, atMs-sinceMs)
		}
		if s != nil && (sinceMs == 0 || (isSimpleForm() && atMs-sinceMs < ordinaryReadMs)) {
			r.ReadyNodes++
		}
	}
	r.WaitMs = max(r.WaitMs, longestEndedWaitMs.Swap(0))
	return r
}

// nowMs reads the wall clock, because the benchmark compares these times with its own.
func nowMs() int64 { return time.Now().UnixMilli() }

func raise(highest *atomic.Int64, value int64) {
	for old := highest.Load(); value > old && !highest.CompareAndSwap(old, value); {
		old = highest.Load()
	}
}
