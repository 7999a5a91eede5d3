package main

import (
	"log"
	"sync"
	"sync/atomic"
	"time"
)

// A gate delays watch streams, so that a test can put a fault between a login and its stream.
type gate struct {
	lock    sync.RWMutex
	waiting atomic.Int64
}

func (g *gate) close() { g.lock.Lock() }

func (g *gate) open() { g.lock.Unlock() }

func (g *gate) pass() {
	g.waiting.Add(1)
	g.lock.RLock()
	g.waiting.Add(-1)
	g.lock.RUnlock()
}

func (g *gate) awaitStreams(count int) {
	for deadline := time.Now().Add(patience); g.waiting.Load() < int64(count); time.Sleep(pollPause) {
		if time.Now().After(deadline) {
			log.Fatalf("only %d of %d watch streams have logged in", g.waiting.Load(), count)
		}
	}
}
