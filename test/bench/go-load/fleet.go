// A fleet of independent clients: calls begin at a fixed rate on many connections to all members, whether or not earlier ones were
// answered. It is the worst fleet, because it ignores the retry time of a refusal.

package main

import (
	"context"
	"errors"
	"log"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// How long connections may take to open, and how often the calls that are due are started.
const (
	connectTime = 500 * time.Millisecond
	pace        = 2 * time.Millisecond
)

// The rates and latencies are those of the time after the warm-up. The counts include it.
type fleetResult struct {
	result
	Offered float64 `json:"offered"` // Below -rate if this program could not keep up.
	Sent    int64   `json:"sent"`
	Prompt  int64   `json:"prompt"` // Answered within a second.
	Refused int64   `json:"refused"`
	Failed  int64   `json:"failed"` // Neither answered nor refused: nearly all of them reached their deadline.
}

func offer(endpoints []string) fleetResult {
	// Every waiting call has a goroutine, and collecting their stacks often would slow the fleet down.
	debug.SetGCPercent(800)
	calls := make([]func(ctx context.Context, nth int64) error, *connections)
	for at := range calls {
		calls[at] = callOf(open(connectNow(endpoints[at%len(endpoints)])))
	}
	time.Sleep(connectTime)

	var figures fleetResult
	var latencies []time.Duration
	failures := map[string]int{}
	var mutex sync.Mutex
	var callers sync.WaitGroup
	start := time.Now()
	from, until := start.Add(*warmUp), start.Add(*warmUp+*duration)
	call := func(nth int64) {
		started := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), *deadline)
		err := calls[nth%int64(len(calls))](ctx, nth)
		cancel()
		ended := time.Now()
		mutex.Lock()
		defer mutex.Unlock()
		if started.After(from) && started.Before(until) {
			figures.Offered += 1 / duration.Seconds()
		}
		switch {
		case err == nil:
			figures.Done++
			if ended.Sub(started) <= time.Second {
				figures.Prompt++
			}
			if ended.After(from) && ended.Before(until) {
				latencies = append(latencies, ended.Sub(started))
			}
		case status.Code(err) == codes.ResourceExhausted:
			figures.Refused++
		case isWrongAnswer(err):
			log.Fatal(err)
		default:
			figures.Failed++
			failures[status.Convert(err).Message()]++
		}
	}
	for now := start; now.Before(until); now = time.Now() {
		for due := int64(now.Sub(start).Seconds() * *rate); figures.Sent < due; figures.Sent++ {
			nth := figures.Sent
			callers.Go(func() { call(nth) })
		}
		time.Sleep(pace)
	}
	callers.Wait()
	if len(failures) > 0 {
		log.Print("failures: ", failures)
	}

	figures.Rate = float64(len(latencies)) / duration.Seconds()
	figures.CPUSeconds = cpuSeconds()
	if len(latencies) > 0 {
		slices.Sort(latencies)
		figures.P50Ms, figures.P99Ms = quantileMs(latencies, 50), quantileMs(latencies, 99)
	}
	return figures
}

func connectNow(endpoint string) invoker {
	if *lean {
		return &leanClient{conn: connectLean(endpoint)}
	}
	conn := connect(endpoint)
	conn.Connect()
	return conn
}

func isWrongAnswer(err error) bool {
	_, hasStatus := status.FromError(err)
	return !hasStatus && !errors.Is(err, context.DeadlineExceeded)
}
