// Go's verdict on certificate chains, by the steps of crypto/tls. Each input line is a JSON object
// with DER in Base64. Each output line is "ok" or the error.
package main

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
)

type request struct {
	Trusted, Presented [][]byte
	Usage              string
}

var usages = map[string]x509.ExtKeyUsage{
	"clientAuth": x509.ExtKeyUsageClientAuth,
	"serverAuth": x509.ExtKeyUsageServerAuth,
}

func verify(r request) error {
	options := x509.VerifyOptions{
		Roots:         x509.NewCertPool(),
		Intermediates: x509.NewCertPool(),
		KeyUsages:     []x509.ExtKeyUsage{usages[r.Usage]},
	}
	for _, der := range r.Trusted {
		// Go etcd does not start with such a CA, and etcd-ts does not trust it.
		if ca, err := x509.ParseCertificate(der); err == nil {
			options.Roots.AddCert(ca)
		}
	}
	var leaf *x509.Certificate
	for _, der := range r.Presented {
		certificate, err := x509.ParseCertificate(der)
		if err != nil {
			return err
		}
		if leaf == nil {
			leaf = certificate
		} else {
			options.Intermediates.AddCert(certificate)
		}
	}
	switch leaf.PublicKey.(type) {
	case *ecdsa.PublicKey, *rsa.PublicKey, ed25519.PublicKey:
		_, err := leaf.Verify(options)
		return err
	}
	return errors.New("unsupported public key")
}

func main() {
	input := json.NewDecoder(bufio.NewReader(os.Stdin))
	for input.More() {
		var r request
		if err := input.Decode(&r); err != nil {
			log.Fatal(err)
		}
		if err := verify(r); err != nil {
			fmt.Printf("%q\n", err)
		} else {
			fmt.Println("ok")
		}
	}
}
