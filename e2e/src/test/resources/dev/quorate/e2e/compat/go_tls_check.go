// Exercises the Go client over mutual TLS: go_tls_check ADDRESS, with the certificates in the working directory.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/go-zookeeper/zk"
)

func hold(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func main() {
	own, err := tls.LoadX509KeyPair("tls.crt", "tls.key")
	hold(err)
	ca, err := os.ReadFile("ca.crt")
	hold(err)
	config := &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(ca)
	dial := func(network, address string, timeout time.Duration) (net.Conn, error) {
		return tls.DialWithDialer(&net.Dialer{Timeout: 30 * timeout}, network, address, config)
	}
	conn, _, err := zk.Connect(os.Args[1:], 30*time.Second, zk.WithDialer(dial), zk.WithLogInfo(false))
	hold(err)
	data := bytes.Repeat([]byte("more than one TLS record "), 4000)
	_, err = conn.Create("/go", data, 0, zk.WorldACL(zk.PermAll))
	hold(err)
	read, _, err := conn.Get("/go")
	hold(err)
	if !bytes.Equal(read, data) {
		log.Panic("the data differs")
	}
	conn.Close()
	fmt.Println("go: all checks passed")
}
