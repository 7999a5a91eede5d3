// Command steady sends puts at a fixed rate through one clientv3 with default settings, and keeps a
// watch stream that starts on each endpoint. It prints "ready", and its observations as JSON once its
// input has closed. It exits with an error if a watch skips or repeats an event.
//
//	steady [-rate N] [-bytes N] [-watch=false] [-cacert FILE -cert FILE -key FILE] ENDPOINT...
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

const timeout = 5 * time.Second

type outcome struct {
	StartMs int64 `json:"startMs"`
	EndMs   int64 `json:"endMs"`
	IsOk    bool  `json:"isOk"`
}

var (
	key   = fmt.Sprint("steady/", os.Getpid())
	mutex sync.Mutex
	puts  = []outcome{}
	// The arrival times of events, by the member on which the watch started.
	events = map[uint64][]int64{}
	// The client replaces a broken stream silently, so an interceptor counts them.
	endedStreams atomic.Int64
)

func countStream(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	return open(ctx, desc, conn, method, append(options, grpc.OnFinish(func(error) {
		if ctx.Err() == nil {
			endedStreams.Add(1)
		}
	}))...)
}

func watchEachMember(client *clientv3.Client) {
	deadline := time.AfterFunc(time.Minute, func() { log.Fatal("cannot watch on every endpoint") })
	defer deadline.Stop()
	for attempt := 0; len(events) < flag.NArg(); attempt++ {
		// Watchers with different metadata get different streams.
		ctx := metadata.AppendToOutgoingContext(context.Background(), "attempt", fmt.Sprint(attempt))
		ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
		responses := client.Watch(ctx, key, clientv3.WithCreatedNotify())
		if first := <-responses; first.Created && events[first.Header.MemberId] == nil {
			events[first.Header.MemberId] = []int64{}
			go func() { defer cancel(); follow(first.Header.MemberId, responses) }()
		} else {
			cancel()
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func follow(member uint64, responses clientv3.WatchChan) {
	for response := range responses {
		mutex.Lock()
		for _, event := range response.Events {
			events[member] = append(events[member], time.Now().UnixMilli())
			if count := len(events[member]); event.Kv.Version != int64(count) {
				log.Fatalf("event %d has version %d", count, event.Kv.Version)
			}
		}
		mutex.Unlock()
	}
}

func put(client *clientv3.Client, value string) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	startMs := time.Now().UnixMilli()
	_, err := client.Put(ctx, key, value)
	mutex.Lock()
	defer mutex.Unlock()
	puts = append(puts, outcome{startMs, time.Now().UnixMilli(), err == nil})
}

func tlsConfig(files transport.TLSInfo) *tls.Config {
	if files.Empty() {
		return nil
	}
	config, err := files.ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	return config
}

func main() {
	rate := flag.Int("rate", 50, "puts per second")
	size := flag.Int("bytes", 1, "size of a value")
	watches := flag.Bool("watch", true, "watch the key")
	var files transport.TLSInfo
	flag.StringVar(&files.TrustedCAFile, "cacert", "", "the CA of the endpoints")
	flag.StringVar(&files.CertFile, "cert", "", "the client's certificate")
	flag.StringVar(&files.KeyFile, "key", "", "its key")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{
		Endpoints:   flag.Args(),
		TLS:         tlsConfig(files),
		Logger:      zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithChainStreamInterceptor(countStream)},
	})
	if err != nil {
		log.Fatal(err)
	}
	if *watches {
		watchEachMember(client)
	}
	fmt.Println("ready")
	var stopped atomic.Bool
	go func() { io.Copy(io.Discard, os.Stdin); stopped.Store(true) }()
	var calls sync.WaitGroup
	value := strings.Repeat("v", *size)
	for ticks := time.Tick(time.Second / time.Duration(*rate)); !stopped.Load(); <-ticks {
		calls.Go(func() { put(client, value) })
	}
	calls.Wait()
	mutex.Lock()
	json.NewEncoder(os.Stdout).Encode(map[string]any{
		"puts": puts, "eventsMs": events, "endedStreams": endedStreams.Load(),
	})
}
