// Package testserver replaces the package of that name in a copy of k8s.io/apiserver. Kubernetes'
// storage tests get every etcd from it. This version runs the program that ETCD_PROGRAM names, as
// one process per call, and prints a line for each so that the caller can tell what was tested.
package testserver

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	recorders "k8s.io/apiserver/pkg/storage/testing"
)

const (
	startTimeout = time.Minute
	pollInterval = 20 * time.Millisecond
	// Another process can take a free port before the server listens on it.
	startAttempts = 3
)

// T is the part of testing.T and ktesting.TContext that this package uses.
type T interface {
	Cleanup(func())
	Error(args ...any)
	Failed() bool
	Fatalf(format string, args ...any)
	Helper()
	Logf(format string, args ...any)
	Name() string
	TempDir() string
}

// RunEtcd starts a single-member cluster that lasts until the test ends, and returns its client.
// The tweaks change a configuration in which a zero field means the server's default.
func RunEtcd(t T, tweaks ...func(*embed.Config)) *kubernetes.Client {
	t.Helper()
	var config embed.Config
	for _, tweak := range tweaks {
		tweak(&config)
	}
	flags := flagsOf(t, config)
	for attempt := 1; attempt <= startAttempts; attempt++ {
		if endpoint, ok := start(t, flags); ok {
			fmt.Printf("server for %s runs on %s\n", t.Name(), runtimeOf(t, endpoint))
			return connect(t, endpoint)
		}
	}
	t.Fatalf("%s did not start in %d attempts", os.Getenv("ETCD_PROGRAM"), startAttempts)
	return nil
}

// flagsOf fails the test on a setting that it cannot translate, which would otherwise be ignored.
func flagsOf(t T, rest embed.Config) []string {
	var flags []string
	if rest.WatchProgressNotifyInterval != 0 {
		flags = append(flags, fmt.Sprint("--watch-progress-notify-interval=", rest.WatchProgressNotifyInterval))
		rest.WatchProgressNotifyInterval = 0
	}
	if rest.QuotaBackendBytes != 0 {
		flags = append(flags, fmt.Sprint("--quota-backend-bytes=", rest.QuotaBackendBytes))
		rest.QuotaBackendBytes = 0
	}
	if !reflect.ValueOf(rest).IsZero() {
		t.Fatalf("the test sets a field of embed.Config that has no flag in flagsOf; add it: %+v", rest)
	}
	return flags
}

// start returns the client URL of a new server, or false if the server exited before it was healthy.
func start(t T, flags []string) (string, bool) {
	folder := t.TempDir()
	log, err := os.Create(filepath.Join(folder, "log"))
	check(t, "create the server's log", err)
	defer log.Close()
	clientURL, peerURL := freeURLs(t)
	server := exec.Command(os.Getenv("ETCD_PROGRAM"), append([]string{
		"--data-dir=" + filepath.Join(folder, "data"),
		"--listen-client-urls=" + clientURL,
		"--advertise-client-urls=" + clientURL,
		"--listen-peer-urls=" + peerURL,
		"--initial-advertise-peer-urls=" + peerURL,
		"--initial-cluster=default=" + peerURL,
		"--unsafe-no-fsync", // Kubernetes runs these tests without fsync too.
		"--log-level=warn",
	}, flags...)...)
	server.Stdout, server.Stderr = log, log
	check(t, "run ETCD_PROGRAM", server.Start())
	running, markExited := context.WithCancel(context.Background())
	go func() {
		server.Wait()
		markExited()
	}()
	stop := func() {
		server.Process.Kill()
		<-running.Done()
	}
	printLog := func() {
		text, _ := os.ReadFile(log.Name())
		t.Logf("the server ended with %v, and logged:\n%s", server.ProcessState, text)
	}
	if !becomesHealthy(running, clientURL) {
		stop()
		printLog()
		return "", false
	}
	t.Cleanup(func() {
		if running.Err() != nil {
			t.Error("the server exited during the test")
		}
		stop()
		if t.Failed() {
			printLog()
		}
	})
	return clientURL, true
}

func freeURLs(t T) (string, string) {
	var urls [2]string
	for index := range urls {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, "find a free port", err)
		defer listener.Close()
		urls[index] = "http://" + listener.Addr().String()
	}
	return urls[0], urls[1]
}

func becomesHealthy(running context.Context, clientURL string) bool {
	deadline := time.Now().Add(startTimeout)
	client := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for running.Err() == nil && time.Now().Before(deadline) {
		if response, err := client.Get(clientURL + "/health"); err == nil {
			response.Body.Close()
			if response.StatusCode == http.StatusOK {
				return true
			}
		}
		time.Sleep(pollInterval)
	}
	return false
}

// connect installs the recorders, because the tests cast the client's fields to them to count reads.
func connect(t T, endpoint string) *kubernetes.Client {
	client, err := kubernetes.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	check(t, "connect to "+endpoint, err)
	t.Cleanup(func() { client.Close() })
	lists := recorders.NewKubernetesRecorder(client.Kubernetes)
	client.Kubernetes, client.KV = lists, recorders.NewKVRecorder(client.KV, lists)
	return client
}

// runtimeOf returns what the server says that it runs on, such as "node-v24.1.0" or "go1.26.0".
func runtimeOf(t T, endpoint string) string {
	response, err := http.Get(endpoint + "/metrics")
	check(t, "request the server's metrics", err)
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	check(t, "read the server's metrics", err)
	match := regexp.MustCompile(`server_go_version="([^"]+)"`).FindSubmatch(metrics)
	if match == nil {
		t.Fatalf("%s/metrics has no etcd_server_go_version", endpoint)
	}
	return string(match[1])
}

func check(t T, action string, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("cannot %s: %v", action, err)
	}
}
