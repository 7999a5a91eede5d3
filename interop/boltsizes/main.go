// Measures the database that etcd's own backend writes for a workload.
//
//	boltsizes FOLDER
//
// Each line of the input is a transaction: N appends a revision with a record of N bytes, and -R
// deletes revision R. The output is the size and the size in use, before and after a
// defragmentation. FOLDER/written keeps the file from before it.
package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
)

func main() {
	config := backend.DefaultBackendConfig(zap.NewNop())
	config.Path = os.Args[1] + "/db"
	config.BatchInterval = time.Hour
	config.UnsafeNoFsync = true
	store := backend.New(config)
	input, err := io.ReadAll(os.Stdin)
	must(err)
	write(store, strings.Split(string(input), "\n"))
	fmt.Println(store.Size(), store.SizeInUse())
	must(os.Link(config.Path, os.Args[1]+"/written"))
	must(store.Defrag())
	fmt.Println(store.Size(), store.SizeInUse())
	must(store.Close())
}

func write(store backend.Backend, lines []string) {
	revision := 0
	for _, line := range lines {
		tx := store.BatchTx()
		tx.LockOutsideApply()
		for _, bucket := range schema.AllBuckets {
			tx.UnsafeCreateBucket(bucket)
		}
		for _, word := range strings.Fields(line) {
			number, err := strconv.Atoi(word)
			must(err)
			if number < 0 {
				tx.UnsafeDelete(schema.Key, key(-number))
			} else {
				revision++
				tx.UnsafeSeqPut(schema.Key, key(revision), make([]byte, number))
			}
		}
		tx.Unlock()
		store.ForceCommit()
	}
}

func key(revision int) []byte {
	bytes := make([]byte, 17)
	binary.BigEndian.PutUint64(bytes, uint64(revision))
	bytes[8] = '_'
	return bytes
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
