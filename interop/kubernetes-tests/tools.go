//go:build tools

// Package kubernetestests pins k8s.io/apiserver, whose storage tests run against etcd-ts. The blank
// imports keep the dependencies of those tests in go.mod and go.sum.
package kubernetestests

import (
	_ "k8s.io/apiserver/pkg/storage/cacher"
	_ "k8s.io/apiserver/pkg/storage/cacher/delegator"
	_ "k8s.io/apiserver/pkg/storage/etcd3"
	_ "k8s.io/apiserver/pkg/storage/etcd3/testing"
)
