// Exercises the Go client against a running ensemble: go_check CONNECT_STRING [wait]. Exits with 0 if all checks pass.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

const limit = 30 * time.Second

var acl = zk.WorldACL(zk.PermAll)

func connect(hosts []string) *zk.Conn {
	conn, _, err := zk.Connect(hosts, 4*time.Second, zk.WithLogInfo(false))
	hold(err)
	return conn
}

func hold(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func holds(what string, is bool) {
	if !is {
		log.Panicf("does not hold: %s", what)
	}
}

func create(conn *zk.Conn, path string, flags int32) string {
	made, err := conn.Create(path, []byte("0"), flags, acl)
	hold(err)
	return made
}

func versionedWrites(conn *zk.Conn) {
	create(conn, "/go/versioned", 0)
	stat, err := conn.Set("/go/versioned", []byte("1"), 0)
	hold(err)
	holds("the version counts", stat.Version == 1)
	_, err = conn.Set("/go/versioned", []byte("2"), 0)
	holds("a stale write is refused", errors.Is(err, zk.ErrBadVersion))
	_, err = conn.Multi(&zk.CheckVersionRequest{Path: "/go/versioned", Version: 1},
		&zk.DeleteRequest{Path: "/go/versioned", Version: 1})
	hold(err)
	_, _, err = conn.Get("/go/versioned")
	holds("a deleted node is gone", errors.Is(err, zk.ErrNoNode))
}

func await(what string, events <-chan zk.Event, expected zk.EventType) {
	select {
	case event := <-events:
		holds(what, event.Type == expected)
	case <-time.After(limit):
		log.Panicf("no event: %s", what)
	}
}

func ephemeralGoesWithItsSession(conn *zk.Conn, hosts []string) {
	owner := connect(hosts)
	create(owner, "/go/ephemeral", zk.FlagEphemeral)
	_, err := conn.Sync("/go/ephemeral")
	hold(err)
	exists, _, gone, err := conn.ExistsW("/go/ephemeral")
	hold(err)
	holds("the ephemeral node is there", exists)
	owner.Close()
	await("the end of the ephemeral node", gone, zk.EventNodeDeleted)
}

func childrenAndSequences(conn *zk.Conn) {
	create(conn, "/go/queue", 0)
	_, _, changed, err := conn.ChildrenW("/go/queue")
	hold(err)
	var names []string
	for range 5 {
		names = append(names, strings.TrimPrefix(create(conn, "/go/queue/n-", zk.FlagSequence), "/go/queue/"))
	}
	await("a new child", changed, zk.EventNodeChildrenChanged)
	holds("numbers grow", slices.IsSorted(names))
	children, _, err := conn.Children("/go/queue")
	hold(err)
	slices.Sort(children)
	holds("all children are listed", slices.Equal(children, names))
}

func lockIsHandedOn(conn *zk.Conn, hosts []string) {
	other := connect(hosts)
	defer other.Close()
	held, waiting := zk.NewLock(conn, "/go/lock", acl), zk.NewLock(other, "/go/lock", acl)
	hold(held.Lock())
	taken := make(chan error)
	go func() { taken <- waiting.Lock() }()
	hold(held.Unlock())
	select {
	case err := <-taken:
		hold(err)
	case <-time.After(limit):
		log.Panic("the lock was not handed on")
	}
	hold(waiting.Unlock())
}

// A lost connection would fail the write.
func waitsForTheMember(conn *zk.Conn) {
	_, _, start, err := conn.ExistsW("/start")
	hold(err)
	create(conn, "/ready/go", 0)
	<-start
	_, err = conn.Set("/ready/go", make([]byte, 50000), -1)
	hold(err)
}

func main() {
	hosts := strings.Split(os.Args[1], ",")
	conn := connect(hosts)
	if len(os.Args) == 3 {
		waitsForTheMember(conn)
	} else {
		create(conn, "/go", 0)
		versionedWrites(conn)
		ephemeralGoesWithItsSession(conn, hosts)
		childrenAndSequences(conn)
		lockIsHandedOn(conn, hosts)
	}
	conn.Close()
	fmt.Println("go: all checks passed")
}
