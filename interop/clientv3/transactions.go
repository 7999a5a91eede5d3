// What etcd's client builds on transactions and watches: software transactions under contention,
// prefixes as name spaces, mirrors, caches kept true by leases, queues and barriers.
package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/leasing"
	"go.etcd.io/etcd/client/v3/mirror"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/ordering"
)

const (
	accounts      = 4
	movers        = 8
	movesPerMover = 20
	startBalance  = 1000
)

// Money moves between few accounts from many sides at once: the sum stays, and no move is lost.
func softwareTransactions(ctx context.Context, client *clientv3.Client) {
	account := func(number int) string { return fmt.Sprintf("stm/account/%d", number%accounts) }
	for number := range accounts {
		_, err := client.Put(ctx, account(number), strconv.Itoa(startBalance))
		must(err)
	}
	levels := []concurrency.Isolation{concurrency.SerializableSnapshot, concurrency.Serializable}
	for _, level := range levels {
		together(movers, func(mover int) {
			for move := range movesPerMover {
				apply := func(stm concurrency.STM) error {
					add(stm, account(mover+move), -1)
					add(stm, account(mover+move+1), 1)
					add(stm, "stm/moves", 1)
					return nil
				}
				_, err := concurrency.NewSTM(client, apply, concurrency.WithIsolation(level),
					concurrency.WithAbortContext(ctx))
				must(err)
			}
		})
	}
	sum := 0
	for number := range accounts {
		sum += numberAt(ctx, client, account(number))
	}
	check(sum == accounts*startBalance, "the sum is %d", sum)
	moves := numberAt(ctx, client, "stm/moves")
	check(moves == len(levels)*movers*movesPerMover, "%d moves", moves)
}

func add(stm concurrency.STM, key string, change int) {
	value, _ := strconv.Atoi(stm.Get(key)) // A key that is not there counts as 0.
	stm.Put(key, strconv.Itoa(value+change))
}

func numberAt(ctx context.Context, client *clientv3.Client, key string) int {
	response, err := client.Get(ctx, key)
	must(err)
	check(len(response.Kvs) == 1, "no key %s", key)
	value, err := strconv.Atoi(string(response.Kvs[0].Value))
	must(err)
	return value
}

func namespaces(ctx context.Context, client *clientv3.Client) {
	kv := namespace.NewKV(client.KV, "space/")
	// A watcher of its own, since closing it closes what it stands on.
	watcher := namespace.NewWatcher(clientv3.NewWatcher(client), "space/")
	defer watcher.Close()
	leases := namespace.NewLease(client.Lease, "space/")

	watch := watcher.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	next(ctx, watch)
	granted, err := leases.Grant(ctx, 60)
	must(err)
	_, err = client.Put(ctx, "spacf", "just behind the space")
	must(err)
	_, err = kv.Put(ctx, "a", "1", clientv3.WithLease(granted.ID))
	must(err)
	event := next(ctx, watch).Events[0]
	check(string(event.Kv.Key) == "a", "the watch tells %q", event.Kv.Key)

	plain, err := client.Get(ctx, "space/a")
	must(err)
	check(plain.Count == 1, "no key space/a")
	all, err := kv.Get(ctx, "\x00", clientv3.WithFromKey())
	must(err)
	check(all.Count == 1 && string(all.Kvs[0].Key) == "a", "all keys of the space: %v", all.Kvs)
	left, err := leases.TimeToLive(ctx, granted.ID, clientv3.WithAttachedKeys())
	must(err)
	check(len(left.Keys) == 1 && string(left.Keys[0]) == "a", "keys of the lease: %q", left.Keys)
	txn, err := kv.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision("a"), ">", 0)).
		Then(clientv3.OpDelete("", clientv3.WithPrefix())).Commit()
	must(err)
	check(txn.Succeeded, "a is not there for a transaction")
	_, err = leases.Revoke(ctx, granted.ID)
	must(err)
}

const (
	mirroredKeys  = 2500 // Three pages of the mirror.
	putsPerTxn    = 100
	mirrorUpdates = 50
)

// As `etcdctl make-mirror`: the keys of one revision, then every change behind it.
func mirrors(ctx context.Context, client *clientv3.Client) {
	for first := 0; first < mirroredKeys; first += putsPerTxn {
		puts := make([]clientv3.Op, 0, putsPerTxn)
		for number := first; number < first+putsPerTxn; number++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("from/%05d", number), "base"))
		}
		_, err := client.Txn(ctx).Then(puts...).Commit()
		must(err)
	}
	copied := map[string]string{}
	syncer := mirror.NewSyncer(client, "from/", 0)
	pages, failures := syncer.SyncBase(ctx)
	for page := range pages {
		for _, kv := range page.Kvs {
			copied[string(kv.Key)] = string(kv.Value)
		}
	}
	must(<-failures)
	check(len(copied) == mirroredKeys, "%d keys copied", len(copied))

	for number := range mirrorUpdates {
		_, err := client.Put(ctx, fmt.Sprintf("from/%05d", number*7), fmt.Sprint(number))
		must(err)
	}
	deleted, err := client.Delete(ctx, "from/01", clientv3.WithPrefix())
	must(err)
	updates := syncer.SyncUpdates(ctx)
	for revision := int64(0); revision < deleted.Header.Revision; {
		for _, event := range next(ctx, updates).Events {
			revision = event.Kv.ModRevision
			if event.Type == clientv3.EventTypeDelete {
				delete(copied, string(event.Kv.Key))
			} else {
				copied[string(event.Kv.Key)] = string(event.Kv.Value)
			}
		}
	}
	source, err := client.Get(ctx, "from/", clientv3.WithPrefix())
	must(err)
	check(len(source.Kvs) == len(copied), "%d keys, %d copied", len(source.Kvs), len(copied))
	for _, kv := range source.Kvs {
		check(copied[string(kv.Key)] == string(kv.Value), "%s differs", kv.Key)
	}
}

// Two caches over one key space: what one writes, the other reads next.
func leasingAndOrdering(ctx context.Context, client *clientv3.Client) {
	caches := make([]clientv3.KV, 2)
	for number := range caches {
		cache, closeCache, err := leasing.NewKV(client, "cached/")
		must(err)
		defer closeCache()
		caches[number] = cache
	}
	inOrder := ordering.NewKV(client.KV, func(clientv3.Op, clientv3.OpResponse, int64) error {
		return errors.New("an answer older than the one before")
	})
	for round := range 20 {
		value := fmt.Sprint(round)
		_, err := caches[round%2].Put(ctx, "l", value)
		must(err)
		for _, reader := range []clientv3.KV{caches[0], caches[1], caches[0], inOrder} {
			response, err := reader.Get(ctx, "l")
			must(err)
			got := string(response.Kvs[0].Value)
			check(got == value, "round %d: %q", round, got)
		}
	}
}

const queued = 24

func queuesAndBarriers(ctx context.Context, client *clientv3.Client) {
	queue := recipe.NewQueue(client, "queue")
	var lock sync.Mutex
	taken := map[string]int{}
	together(6, func(number int) {
		for item := range queued / 3 {
			if number < 3 {
				must(queue.Enqueue(fmt.Sprintf("%d of %d", item, number)))
				continue
			}
			value, err := queue.Dequeue()
			must(err)
			lock.Lock()
			taken[value]++
			lock.Unlock()
		}
	})
	check(len(taken) == queued, "%d of %d taken: %v", len(taken), queued, taken)

	first := recipe.NewPriorityQueue(client, "first")
	for _, priority := range []uint16{5, 1, 3} {
		must(first.Enqueue(fmt.Sprint(priority), priority))
	}
	for _, expected := range []string{"1", "3", "5"} {
		value, err := first.Dequeue()
		must(err)
		check(value == expected, "%s before %s", value, expected)
	}

	together(3, func(int) {
		session, err := concurrency.NewSession(client, concurrency.WithContext(ctx))
		must(err)
		defer session.Close()
		barrier := recipe.NewDoubleBarrier(session, "barrier", 3)
		must(barrier.Enter())
		must(barrier.Leave())
	})
}

// How gRPC programs find each other: addresses under a name, gone with the lease of who serves.
func serviceDiscovery(ctx context.Context, client *clientv3.Client) {
	manager, err := endpoints.NewManager(client, "service")
	must(err)
	updates, err := manager.NewWatchChannel(ctx)
	must(err)
	granted, err := client.Grant(ctx, 60)
	must(err)
	one := endpoints.Endpoint{Addr: "10.0.0.1:80", Metadata: "first"}
	must(manager.AddEndpoint(ctx, "service/one", one, clientv3.WithLease(granted.ID)))
	must(manager.AddEndpoint(ctx, "service/two", endpoints.Endpoint{Addr: "10.0.0.2:80"}))
	found, err := manager.List(ctx)
	must(err)
	check(len(found) == 2 && found["service/one"] == one, "found %v", found)
	_, err = client.Revoke(ctx, granted.ID)
	must(err)
	// The watch starts asynchronously, and one that catches up gets several updates at once.
	var received []*endpoints.Update
	for len(received) < 3 {
		batch, isOpen := <-updates
		check(isOpen, "the watch ended after %d updates", len(received))
		received = append(received, batch...)
	}
	check(len(received) == 3, "%d updates instead of 3", len(received))
	for i, expected := range []endpoints.Operation{endpoints.Add, endpoints.Add, endpoints.Delete} {
		check(received[i].Op == expected, "%v instead of %d", received[i], expected)
	}
}
