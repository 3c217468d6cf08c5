// The load program of the benchmarks: one client for Sexton and for etcd, so that a ratio compares the servers.
// It keeps a number of calls in flight on one connection, checks every answer, and prints its figures as JSON.
// A call that fails ends the program with status 1. With -rate it is a fleet instead: see fleet.go.
// With -ingest-nodes it imitates ingest nodes: see ingest.go.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// So long that a busy machine is only slow.
const callTimeout = 2 * time.Minute

var (
	endpoint   = flag.String("endpoint", "", "host:port of the leader")
	api        = flag.String("api", "unary", "unary or multiplexed (Sexton), etcd or etcd-transaction")
	operation  = flag.String("operation", "write", "write: create new records; read: read them, linearizably")
	prefix     = flag.String("prefix", "r", "records are named PREFIX-0, PREFIX-1 and so on")
	records    = flag.Int64("records", 0, "write: stop after so many; read: so many exist")
	valueBytes = flag.Int("value-bytes", 100, "the size of a record's contents")
	inFlight   = flag.Int("in-flight", 64, "calls at the same time")
	warmUp     = flag.Duration("warm-up", time.Second, "not counted in the rate and the latencies")
	duration   = flag.Duration("duration", 5*time.Second, "how long to measure")

	rate        = flag.Float64("rate", 0, "begin so many calls a second, instead of keeping some in flight; -endpoint lists all members")
	connections = flag.Int("connections", 60, "with -rate: connections, spread over the members")
	deadline    = flag.Duration("deadline", 5*time.Second, "with -rate: the deadline of each call")
	lean        = flag.Bool("lean", false, "with -rate: write unary calls without grpc-go and without TLS; see lean.go")
	authority   = flag.String("ca-file", "", "use TLS, and trust this certificate authority")
)

// A store creates and reads records. Both methods fail unless the answer is the expected one.
type store interface {
	write(ctx context.Context, name string) error
	read(ctx context.Context, name string) error
}

type result struct {
	Done       int64   `json:"done"` // With the warm-up, like CPUSeconds.
	Rate       float64 `json:"rate"`
	P50Ms      float64 `json:"p50Ms"`
	P99Ms      float64 `json:"p99Ms"`
	CPUSeconds float64 `json:"cpuSeconds"`
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	if *ingestNodes > 0 {
		runIngestNodes(strings.Split(*endpoint, ","))
		return
	}
	// With one thread, its CPU time shows whether the client was the limit.
	runtime.GOMAXPROCS(1)
	if *endpoint == "" || *inFlight < 1 {
		log.Fatal("-endpoint is required, and -in-flight must be at least 1")
	}
	if *lean && (*api == "multiplexed" || *authority != "") {
		log.Fatal("-lean excludes -api=multiplexed and -ca-file")
	}
	if *rate > 0 {
		check(json.NewEncoder(os.Stdout).Encode(offer(strings.Split(*endpoint, ","))))
		return
	}
	check(json.NewEncoder(os.Stdout).Encode(measure(callOf(open(connect(*endpoint))))))
}

func connect(endpoint string) *grpc.ClientConn {
	security := insecure.NewCredentials()
	if *authority != "" {
		var err error
		security, err = credentials.NewClientTLSFromFile(*authority, "")
		check(err)
	}
	conn, err := grpc.NewClient(endpoint, grpc.WithNoProxy(),
		grpc.WithTransportCredentials(security),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(encoded{})))
	check(err)
	return conn
}

func open(conn invoker) store {
	switch *api {
	case "etcd":
		return newEtcd(conn, *valueBytes)
	case "etcd-transaction":
		return etcdClaims{newEtcd(conn, *valueBytes)}
	case "unary":
		return newSexton(unary(conn), *valueBytes)
	case "multiplexed":
		calls, err := newMultiplexer(context.Background(), conn.(*grpc.ClientConn))
		check(err)
		return newSexton(calls.call, *valueBytes)
	}
	log.Fatalf("-api: %q is not unary, multiplexed, etcd or etcd-transaction", *api)
	return nil
}

func callOf(target store) func(ctx context.Context, nth int64) error {
	name := func(nth int64) string { return fmt.Sprintf("%s-%d", *prefix, nth) }
	switch {
	case *operation == "write":
		return func(ctx context.Context, nth int64) error { return target.write(ctx, name(nth)) }
	case *operation == "read" && *records > 0:
		return func(ctx context.Context, nth int64) error { return target.read(ctx, name(nth%*records)) }
	}
	log.Fatal("-operation must be write, or read with -records")
	return nil
}

func measure(call func(ctx context.Context, nth int64) error) result {
	from := time.Now().Add(*warmUp)
	until := from.Add(*duration)
	var next, done atomic.Int64
	var callers sync.WaitGroup
	latencies := make([][]time.Duration, *inFlight)
	for caller := range latencies {
		callers.Go(func() {
			for started := time.Now(); started.Before(until); started = time.Now() {
				nth := next.Add(1) - 1
				if *operation == "write" && *records > 0 && nth >= *records {
					return
				}
				ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
				check(call(ctx, nth))
				cancel()
				done.Add(1)
				if ended := time.Now(); ended.After(from) {
					latencies[caller] = append(latencies[caller], ended.Sub(started))
				}
			}
		})
	}
	callers.Wait()
	elapsed := time.Since(from)
	all := slices.Concat(latencies...)
	if len(all) == 0 {
		log.Fatal("no call ended after the warm-up")
	}
	slices.Sort(all)
	return result{done.Load(), float64(len(all)) / elapsed.Seconds(), quantileMs(all, 50), quantileMs(all, 99), cpuSeconds()}
}

func quantileMs(sorted []time.Duration, percent int) float64 {
	return sorted[len(sorted)*percent/100].Seconds() * 1000
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
