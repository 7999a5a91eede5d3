// Command recipes is the Go participant in the tests of the client library's recipes.
//
//	recipes ENDPOINT...
//
// It reads one command per line, "VERB NAME [ARGUMENT...]", and prints one line when that finishes.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.uber.org/zap"
)

type participant struct {
	session *concurrency.Session
	// Releases the last lock, or leaves the last double barrier.
	finish func() error
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (p *participant) run(verb, name string, args []string) (string, error) {
	ctx, client := context.Background(), p.session.Client()
	switch verb {
	case "try-lock":
		mutex := concurrency.NewMutex(p.session, name)
		p.finish = func() error { return mutex.Unlock(ctx) }
		return "ok", mutex.TryLock(ctx)
	case "read-lock":
		mutex := recipe.NewRWMutex(p.session, name)
		p.finish = mutex.RUnlock
		return "ok", mutex.RLock()
	case "write-lock":
		mutex := recipe.NewRWMutex(p.session, name)
		p.finish = mutex.Unlock
		return "ok", mutex.Lock()
	case "enter":
		barrier := recipe.NewDoubleBarrier(p.session, name, must(strconv.Atoi(args[0])))
		p.finish = barrier.Leave
		return "ok", barrier.Enter()
	case "finish":
		return "ok", p.finish()
	case "hold":
		return "ok", recipe.NewBarrier(client, name).Hold()
	case "release":
		return "ok", recipe.NewBarrier(client, name).Release()
	case "wait":
		return "ok", recipe.NewBarrier(client, name).Wait()
	case "enqueue":
		return "ok", recipe.NewQueue(client, name).Enqueue(args[0])
	case "dequeue":
		return recipe.NewQueue(client, name).Dequeue()
	case "enqueue-priority":
		return "ok", recipe.NewPriorityQueue(client, name).Enqueue(args[0], uint16(must(strconv.Atoi(args[1]))))
	case "dequeue-priority":
		return recipe.NewPriorityQueue(client, name).Dequeue()
	case "register":
		endpoint := endpoints.Endpoint{Addr: args[0], Metadata: args[1]}
		return "ok", must(endpoints.NewManager(client, name)).AddEndpoint(ctx, name+"/"+args[0], endpoint)
	case "endpoints":
		// List is serializable, so the member must catch up first.
		must(client.Get(ctx, name))
		found, err := must(endpoints.NewManager(client, name)).List(ctx)
		return string(must(json.Marshal(found))), err
	}
	return "", fmt.Errorf("unknown command %q", verb)
}

func main() {
	client := must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:], Logger: zap.NewNop()}))
	p := participant{session: must(concurrency.NewSession(client))}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		result, err := p.run(words[0], words[1], words[2:])
		if err != nil {
			result = err.Error()
		}
		fmt.Println(result)
	}
}
