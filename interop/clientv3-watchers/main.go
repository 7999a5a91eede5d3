// Watchers of clientv3. test/interop/clients/access/watcher-program.ts has the protocol.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		go serve(strings.Split(lines.Text(), " "))
	}
}

func serve(words []string) {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: words[1:2],
		Username:  words[2],
		Password:  words[3],
		Logger:    zap.NewNop(),
	})
	if err != nil {
		panic(err)
	}
	for _, key := range words[4:] {
		go report(words[0], key, client.Watch(context.Background(), key, clientv3.WithCreatedNotify()))
	}
}

// A channel that closes without an error prints nothing, and so counts as silent.
func report(id, key string, responses clientv3.WatchChan) {
	for response := range responses {
		if err := response.Err(); err != nil {
			fmt.Println(id, key, "error", err)
		} else if response.Created {
			fmt.Println(id, key, "created")
		} else if len(response.Events) == 0 {
			fmt.Println(id, key, "progress")
		}
		for _, event := range response.Events {
			fmt.Println(id, key, "value", string(event.Kv.Value))
		}
	}
}
