//go:build linux

// Command cable creates two TAP devices and passes frames between them, in order, after a delay with
// exponentially distributed jitter. Unlike a TCP proxy it delays handshakes too, and it needs no netem.
//
//	cable -delay 20ms -jitter 5ms DEVICE DEVICE
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	"golang.org/x/sys/unix"
)

var (
	delay  = flag.Duration("delay", 0, "minimum one-way delay")
	jitter = flag.Duration("jitter", 0, "mean additional delay")
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func createTap(name string) int {
	device := must(unix.Open("/dev/net/tun", unix.O_RDWR, 0))
	request := must(unix.NewIfreq(name))
	request.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
	return must(device, unix.IoctlIfreq(device, unix.TUNSETIFF, request))
}

func relay(from, to int) {
	type frame struct {
		bytes []byte
		due   time.Time
	}
	frames := make(chan frame, 4096)
	go func() {
		for next := range frames {
			time.Sleep(time.Until(next.due))
			// A device that is down drops the frame.
			unix.Write(to, next.bytes)
		}
	}()
	for {
		bytes := make([]byte, 2048)
		size := must(unix.Read(from, bytes))
		extra := time.Duration(rand.ExpFloat64() * float64(*jitter))
		frames <- frame{bytes[:size], time.Now().Add(*delay + extra)}
	}
}

func main() {
	flag.Parse()
	a, b := createTap(flag.Arg(0)), createTap(flag.Arg(1))
	fmt.Println("ready")
	go relay(a, b)
	relay(b, a)
}
