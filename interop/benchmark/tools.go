//go:build tools

// Package tools pins etcd's benchmark tool, which generates the load of the benchmarks in bench/.
package tools

import _ "go.etcd.io/etcd/v3/tools/benchmark"
