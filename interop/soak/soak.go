// Command soak keeps one clientv3 connection per member and pattern busy until its input closes. It
// then prints its calls by kind as JSON, and exits with 1 at the first error, retry or lost connection.
//
//	soak CA_FILE USER PASSWORD ENDPOINT...
package main

import (
	"context"
	"encoding/json"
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
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc/connectivity"
)

var (
	mutex sync.Mutex
	calls = map[string]int{}
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func connect(endpoint string) *clientv3.Client {
	// The client hides a failed attempt behind a retry, and only logs it.
	failOnWarning := zap.Hooks(func(zapcore.Entry) error { os.Exit(1); return nil })
	client := must(clientv3.New(clientv3.Config{
		Endpoints:         []string{endpoint},
		TLS:               must(transport.TLSInfo{TrustedCAFile: os.Args[1]}.ClientConfig()),
		Username:          os.Args[2],
		Password:          os.Args[3],
		DialTimeout:       30 * time.Second,
		DialKeepAliveTime: 10 * time.Second,
		Logger:            must(zap.NewProduction(zap.IncreaseLevel(zap.WarnLevel), failOnWarning)),
	}))
	go func() {
		client.ActiveConnection().WaitForStateChange(context.Background(), connectivity.Ready)
		log.Fatalf("lost the connection to %s", endpoint)
	}()
	return client
}

func repeat(kind string, workers int, pause time.Duration, call func(context.Context, string)) {
	for worker := range workers {
		go func() {
			for i := 0; ; i++ {
				ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
				call(ctx, fmt.Sprintf("/soak/%s/%d/%d", kind, worker, i%100))
				cancel()
				mutex.Lock()
				calls[kind]++
				mutex.Unlock()
				time.Sleep(pause)
			}
		}()
	}
}

func load(endpoint string, isFirst bool) {
	sequential, shared := connect(endpoint), connect(endpoint)
	value := strings.Repeat("x", 256)
	session := must(concurrency.NewSession(shared))
	repeat("sequential", 1, 0, func(ctx context.Context, key string) {
		written := must(sequential.Put(ctx, key, value)).Header.Revision
		if must(sequential.Get(ctx, key)).Kvs[0].ModRevision < written {
			log.Fatalf("stale read of %s", key)
		}
	})
	repeat("put", 8, 50*time.Millisecond, func(ctx context.Context, key string) {
		must(shared.Put(ctx, key, value))
	})
	repeat("watch", 2, 50*time.Millisecond, func(ctx context.Context, key string) {
		written := must(shared.Put(ctx, key, value)).Header.Revision
		response := <-shared.Watch(ctx, key, clientv3.WithRev(written))
		if len(must(response.Events, response.Err())) == 0 {
			log.Fatalf("no event for %s", key)
		}
	})
	repeat("lock", 1, 50*time.Millisecond, func(ctx context.Context, _ string) {
		lock := concurrency.NewMutex(session, "/soak/lock")
		must(0, lock.Lock(ctx))
		must(0, lock.Unlock(ctx))
	})
	// Each call ends with a reset of its stream.
	workers, pause := 1, 50*time.Millisecond
	if isFirst {
		workers, pause = 16, 0
	}
	repeat("KeepAliveOnce", workers, pause, func(ctx context.Context, _ string) {
		must(shared.KeepAliveOnce(ctx, session.Lease()))
	})
}

// renewalBurst renews one lease as fast as 16 goroutines can, beside puts on the same connection. It
// runs before the other patterns, which would compete for the CPU, and returns the renewals per second.
func renewalBurst(endpoint string) int {
	const seconds = 30
	client, ctx, end := connect(endpoint), context.Background(), time.Now().Add(seconds*time.Second)
	// Without a fixed token, clientv3 logs in again for each stream.
	client.Token = must(client.Authenticate(ctx, client.Username, client.Password)).Token
	lease := must(client.Grant(ctx, 60)).ID
	var renewals atomic.Int64
	for range 16 {
		go func() {
			for ; time.Now().Before(end); renewals.Add(1) {
				must(client.KeepAliveOnce(ctx, lease))
			}
		}()
	}
	for ; time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		must(client.Put(ctx, "/soak/burst", ""))
	}
	return int(renewals.Load()) / seconds
}

func main() {
	fmt.Fprintf(os.Stderr, "KeepAliveOnce burst: %d per second\n", renewalBurst(os.Args[4]))
	for at, endpoint := range os.Args[4:] {
		load(endpoint, at == 0)
	}
	must(io.Copy(io.Discard, os.Stdin))
	mutex.Lock()
	must(0, json.NewEncoder(os.Stdout).Encode(calls))
}
