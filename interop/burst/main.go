// Command burst sends writes through clientv3, all at once or at a fixed rate, and never repeats one.
// Meanwhile it renews a lease and checks health on its first connection, and writes key after key on
// a connection of its own. It prints its observations as JSON.
//
//	burst [-kind put|create|lock|get] [-count N] [-bytes N] [-connections N] [-timeout D]
//	      [-rate N -seconds N] [-keys N] [-prefix TEXT] ENDPOINT...
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	probePause   = 100 * time.Millisecond
	probeTimeout = 30 * time.Second
)

var (
	kind        = flag.String("kind", "put", "put, create (kube-apiserver's Txn), lock (a mutex's Txn) or get")
	count       = flag.Int("count", 1000, "requests that start at once")
	valueBytes  = flag.Int("bytes", 100, "size of a value")
	connections = flag.Int("connections", 1, "clients that share the requests")
	timeout     = flag.Duration("timeout", 0, "deadline of a request; 0 for none")
	rate        = flag.Int("rate", 0, "requests per second, instead of -count")
	seconds     = flag.Int("seconds", 10, "duration of -rate")
	keys        = flag.Int("keys", math.MaxInt, "number of different keys")
	prefix      = flag.String("prefix", "burst/", "of the keys")
)

// A tally collects the outcomes of one kind of request.
type tally struct {
	mutex     sync.Mutex
	latencies []time.Duration
	errors    map[string]int
}

func (t *tally) measure(limit time.Duration, call func(context.Context) error) {
	ctx, cancel := context.Background(), func() {}
	if limit > 0 {
		ctx, cancel = context.WithTimeout(ctx, limit)
	}
	start := time.Now()
	err := call(ctx)
	took := time.Since(start)
	cancel()
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err == nil {
		t.latencies = append(t.latencies, took)
	} else {
		t.errors[err.Error()]++
	}
}

func (t *tally) MarshalJSON() ([]byte, error) {
	slices.Sort(t.latencies)
	result := map[string]any{"served": len(t.latencies), "errors": t.errors}
	if n := len(t.latencies); n > 0 {
		result["medianMs"] = t.latencies[n/2].Milliseconds()
		result["longestMs"] = t.latencies[n-1].Milliseconds()
	}
	return json.Marshal(result)
}

func newTally() *tally {
	return &tally{errors: map[string]int{}}
}

func connect(endpoint string) *clientv3.Client {
	config := clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()}
	client, err := clientv3.New(config)
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	if _, err := client.Get(ctx, "health"); err != nil {
		log.Fatal(err)
	}
	return client
}

func send(ctx context.Context, client *clientv3.Client, number int, value string) (err error) {
	key := fmt.Sprint(*prefix, number%*keys)
	isNew := clientv3.Compare(clientv3.ModRevision(key), "=", 0)
	put, get := clientv3.OpPut(key, value), clientv3.OpGet(key)
	switch *kind {
	case "put":
		_, err = client.Do(ctx, put)
	case "get":
		_, err = client.Get(ctx, *prefix+"0")
	case "create":
		_, err = client.Txn(ctx).If(isNew).Then(put).Else(get).Commit()
	case "lock":
		owner := clientv3.OpGet(key+"/", clientv3.WithFirstCreate()...)
		put = clientv3.OpPut(key+"/1", "")
		_, err = client.Txn(ctx).If(isNew).Then(put, owner).Else(get, owner).Commit()
	default:
		log.Fatal("unknown -kind ", *kind)
	}
	return err
}

// load returns when every request has an outcome.
func load(clients []*clientv3.Client, outcomes *tally) {
	value := strings.Repeat("v", *valueBytes)
	total := *count
	if *rate > 0 {
		total = *rate * *seconds
	}
	var requests sync.WaitGroup
	start := time.Now()
	for number := range total {
		if *rate > 0 {
			time.Sleep(time.Until(start.Add(time.Duration(number) * time.Second / time.Duration(*rate))))
		}
		requests.Go(func() {
			outcomes.measure(*timeout, func(ctx context.Context) error {
				return send(ctx, clients[number%len(clients)], number, value)
			})
		})
	}
	requests.Wait()
}

// newProbes returns the calls that must continue beside the load.
func newProbes(loaded, other *clientv3.Client) map[string]func(context.Context) error {
	lease, err := loaded.Grant(context.Background(), 3600)
	if err != nil {
		log.Fatal(err)
	}
	return map[string]func(context.Context) error{
		"renewals": func(ctx context.Context) error {
			_, err := loaded.KeepAliveOnce(ctx, lease.ID)
			return err
		},
		"healthChecks": func(ctx context.Context) error {
			_, err := loaded.Get(ctx, "health")
			return err
		},
		"otherWrites": func(ctx context.Context) error {
			_, err := other.Put(ctx, "other", "")
			return err
		},
	}
}

func main() {
	flag.Parse()
	var clients []*clientv3.Client
	for i := range *connections {
		clients = append(clients, connect(flag.Arg(i%flag.NArg())))
	}
	report := map[string]any{}
	running, stop := context.WithCancel(context.Background())
	var probes sync.WaitGroup
	for name, probe := range newProbes(clients[0], connect(flag.Arg(0))) {
		outcomes := newTally()
		report[name] = outcomes
		probes.Go(func() {
			for running.Err() == nil {
				outcomes.measure(probeTimeout, probe)
				time.Sleep(probePause)
			}
		})
	}
	outcomes := newTally()
	start := time.Now()
	load(clients, outcomes)
	report["load"], report["tookMs"] = outcomes, time.Since(start).Milliseconds()
	stop()
	probes.Wait()
	if err := json.NewEncoder(os.Stdout).Encode(report); err != nil {
		log.Fatal(err)
	}
}
