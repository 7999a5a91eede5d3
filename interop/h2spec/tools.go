//go:build tools

// Package tools pins h2spec, the HTTP/2 conformance suite that test/interop/clients/h2spec.test.ts runs.
package tools

import _ "github.com/summerwind/h2spec/cmd/h2spec"
