// Command fleet runs many independent clientv3 programs in one process. It reads one command per line,
// and responds to each with a JSON object that counts the lost watches or sessions by error text.
//
//	fleet -first N -count N -users N ENDPOINT...
//
//	start            Gives each program the client, session, registration and watch that it lacks.
//	watches VALUE    Waits until each watch has delivered this value, or is lost.
//	sessions UNIX_MS Waits until each session has been renewed since this time, or is lost.
//	hold             Delays each new watch stream between its login and its opening.
//	held             Waits until one stream of each program is delayed.
//	release          Lets those streams open.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"log"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// Longer than a session, which clientv3 ends by itself.
	patience    = 2 * time.Minute
	pollPause   = 50 * time.Millisecond
	stalledText = "no progress within two minutes"
	// Go etcd does not complete a fleet if a thousand programs start at a time.
	startsMax = 50
)

var (
	first   = flag.Int("first", 0, "the number of the first program")
	count   = flag.Int("count", 1, "the number of programs")
	users   = flag.Int("users", 1, "the number of users that the programs share")
	address = regexp.MustCompile(`127\.0\.0\.1:\d+`)
)

type losses map[string]int

func startAll(programs []*program) {
	var started sync.WaitGroup
	slots := make(chan struct{}, startsMax)
	for _, each := range programs {
		slots <- struct{}{}
		started.Go(func() {
			each.start()
			<-slots
		})
	}
	started.Wait()
}

// await waits until each part has reached the target or is lost. It ends a part that does neither in time.
func await(programs []*program, partOf func(*program) *part, target int64) losses {
	lost := losses{}
	deadline := time.Now().Add(patience)
	for _, each := range programs {
		part := partOf(each)
		for part.loss.Load() == nil && part.progress.Load() < target {
			if time.Now().After(deadline) {
				part.lose(stalledText)
			} else {
				time.Sleep(pollPause)
			}
		}
	}
	for _, each := range programs {
		if text := partOf(each).loss.Load(); text != nil {
			lost[address.ReplaceAllString(*text, "ADDRESS")]++
		}
	}
	return lost
}

func run(programs []*program, gate *gate, line string) losses {
	command, argument, _ := strings.Cut(line, " ")
	number, _ := strconv.ParseInt(argument, 10, 64)
	switch command {
	case "start":
		startAll(programs)
	case "watches":
		return await(programs, func(each *program) *part { return each.watch }, number)
	case "sessions":
		return await(programs, func(each *program) *part { return each.session }, number)
	case "hold":
		gate.close()
	case "held":
		gate.awaitStreams(len(programs))
	case "release":
		gate.open()
	default:
		log.Fatalf("unknown command %q", line)
	}
	return losses{}
}

func main() {
	flag.Parse()
	gate := &gate{}
	programs := make([]*program, *count)
	for i := range programs {
		programs[i] = &program{number: *first + i, gate: gate}
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		json.NewEncoder(os.Stdout).Encode(run(programs, gate, lines.Text()))
	}
}
