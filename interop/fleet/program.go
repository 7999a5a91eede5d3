package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const (
	watchedKey = "fleet/config"
	// It also bounds the wait for a session's first renewal.
	dialTimeout  = 30 * time.Second
	startTimeout = 10 * time.Minute
)

// A part is a program's watch or session. It stays lost until the next start replaces it.
type part struct {
	// The highest value of a watch, or the time of a session's last renewal in milliseconds.
	progress atomic.Int64
	loss     atomic.Pointer[string]
	ctx      context.Context
	cancel   context.CancelFunc
}

func newPart() *part {
	ctx, cancel := context.WithCancel(context.Background())
	return &part{ctx: ctx, cancel: cancel}
}

func (p *part) lose(text string) {
	p.loss.CompareAndSwap(nil, &text)
	p.cancel()
}

// A program leaves all recovery to clientv3, whose settings are the defaults except for the dial timeout.
type program struct {
	number  int
	gate    *gate
	client  *clientv3.Client
	session *part
	watch   *part
	// clientv3 ends a session without an error, so the program notes that of its renewal stream.
	renewalError atomic.Pointer[error]
}

func (p *program) start() {
	if p.client == nil {
		p.retry(p.connect)
	}
	if p.session == nil || p.session.loss.Load() != nil {
		p.retry(p.register)
	}
	if p.watch == nil || p.watch.loss.Load() != nil {
		p.retry(p.startWatch)
	}
}

func (p *program) retry(attempt func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	for err := attempt(ctx); err != nil; err = attempt(ctx) {
		if ctx.Err() != nil {
			log.Fatalf("program %d cannot start: %v", p.number, err)
		}
		time.Sleep(time.Second)
	}
}

func (p *program) connect(context.Context) (err error) {
	user := fmt.Sprint("user-", p.number%*users)
	p.client, err = clientv3.New(clientv3.Config{
		Endpoints:   flag.Args(),
		Username:    user,
		Password:    "password of " + user,
		DialTimeout: dialTimeout,
		Logger:      zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithChainStreamInterceptor(p.intercept)},
	})
	return err
}

// intercept runs after the interceptor of clientv3, which logs in before each stream.
func (p *program) intercept(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn,
	method string, open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if strings.HasSuffix(method, "/Watch") {
		p.gate.pass()
		return open(ctx, desc, conn, method, options...)
	}
	note := grpc.OnFinish(func(err error) { p.renewalError.Store(&err) })
	return open(ctx, desc, conn, method, append(options, note)...)
}

// register starts a session with the default TTL of 60 s, and puts a key with its lease.
func (p *program) register(ctx context.Context) error {
	part := newPart()
	session, err := concurrency.NewSession(p.client, concurrency.WithContext(part.ctx))
	if err != nil {
		return err
	}
	lease := session.Lease()
	key := fmt.Sprint("fleet/programs/", p.number)
	if _, err = p.client.Put(ctx, key, fmt.Sprint(lease), clientv3.WithLease(lease)); err != nil {
		part.cancel()
		return err
	}
	// A second channel of the same lease gets the session's responses, and causes no request.
	renewals, err := p.client.KeepAlive(session.Ctx(), lease)
	if err != nil {
		part.cancel()
		return err
	}
	p.session = part
	go p.followRenewals(part, renewals)
	return nil
}

func (p *program) followRenewals(part *part, renewals <-chan *clientv3.LeaseKeepAliveResponse) {
	for range renewals {
		part.progress.Store(time.Now().UnixMilli())
		p.renewalError.Store(nil)
	}
	if err := p.renewalError.Load(); err != nil {
		part.lose(fmt.Sprint("no renewal in time, after: ", *err))
	} else {
		part.lose("no renewal in time, or the lease has expired")
	}
}

// startWatch reads the key, and watches it from that revision.
func (p *program) startWatch(ctx context.Context) error {
	current, err := p.client.Get(ctx, watchedKey)
	if err != nil {
		return err
	}
	part := newPart()
	part.progress.Store(numberIn(current.Kvs[0].Value))
	responses := p.client.Watch(part.ctx, watchedKey,
		clientv3.WithRev(current.Header.Revision+1), clientv3.WithCreatedNotify())
	if created := <-responses; !created.Created || created.Err() != nil {
		part.cancel()
		return fmt.Errorf("the watch was not created: %v", created.Err())
	}
	p.watch = part
	go followEvents(part, responses, current.Kvs[0].Version)
	return nil
}

func followEvents(part *part, responses clientv3.WatchChan, version int64) {
	for response := range responses {
		if err := response.Err(); err != nil {
			part.lose(err.Error())
		}
		for _, event := range response.Events {
			if version++; event.Kv.Version != version {
				part.lose("the watch skipped or repeated an event")
			}
			part.progress.Store(max(part.progress.Load(), numberIn(event.Kv.Value)))
		}
	}
	part.lose("the watch channel closed without an error")
}

func numberIn(value []byte) int64 {
	number, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil {
		log.Fatalf("%s has the value %q", watchedKey, value)
	}
	return number
}
