// One session of go-zookeeper. ProgramClient.java describes the arguments and the lines.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// orderedHosts tries the members in the given order, which the library would shuffle.
type orderedHosts struct {
	hosts          []string
	next, attempts int
}

func (o *orderedHosts) Init([]string) error { return nil }
func (o *orderedHosts) Len() int            { return len(o.hosts) }
func (o *orderedHosts) Connected()          { o.attempts = 0 }

func (o *orderedHosts) Next() (host string, triedAll bool) {
	host, triedAll = o.hosts[o.next%o.Len()], o.attempts > 0 && o.attempts%o.Len() == 0
	o.next++
	o.attempts++
	return host, triedAll
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func tlsDialer(folder string) zk.Dialer {
	own := must(tls.LoadX509KeyPair(folder+"/tls.crt", folder+"/tls.key"))
	config := &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: x509.NewCertPool(), ServerName: "localhost"}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(folder + "/ca.crt")))
	return func(network, address string, timeout time.Duration) (net.Conn, error) {
		plain, err := net.DialTimeout(network, address, timeout)
		if err != nil {
			return nil, err
		}
		return tls.Client(plain, config), nil
	}
}

func stateReporter() zk.EventCallback {
	connected := false
	return func(event zk.Event) {
		if event.State == zk.StateExpired {
			fmt.Println("expired")
		} else if connected && event.State == zk.StateDisconnected {
			fmt.Println("disconnected")
		}
		connected = event.State == zk.StateHasSession
	}
}

func perform(conn *zk.Conn, line string) {
	var id, operation, path string
	var bytes int
	must(fmt.Sscan(line, &id, &operation, &path, &bytes))
	var err error
	switch operation {
	case "READ":
		_, _, err = conn.Get(path)
	case "WRITE":
		_, err = conn.Set(path, make([]byte, bytes), -1)
	case "LOCK":
		_, err = conn.Create(path, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	default:
		_, err = conn.Create(path, make([]byte, bytes), zk.FlagSequence, zk.WorldACL(zk.PermAll))
	}
	if err == nil {
		fmt.Println("ok", id)
	} else {
		fmt.Println("error", id, err)
	}
}

func main() {
	hosts := strings.Split(os.Args[1], ",")
	dial := net.DialTimeout
	if len(os.Args) > 3 {
		dial = tlsDialer(os.Args[3])
	}
	conn, _, err := zk.Connect(hosts, must(time.ParseDuration(os.Args[2]+"s")),
		zk.WithDialer(dial), zk.WithHostProvider(&orderedHosts{hosts: hosts}), zk.WithEventCallback(stateReporter()))
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		go perform(conn, lines.Text())
	}
}
