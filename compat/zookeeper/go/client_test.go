// Tests go-zookeeper against the tree at the addresses in the variable ZOOKEEPER.
package zookeeper

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

var open = zk.WorldACL(zk.PermAll)

func connect(t *testing.T) *zk.Conn {
	t.Helper()
	conn, _, err := zk.Connect(strings.Split(os.Getenv("ZOOKEEPER"), ","), 10*time.Second)
	check(t, err)
	t.Cleanup(conn.Close)
	return conn
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWatchSeesTheEndOfASession(t *testing.T) {
	owner, watcher := connect(t), connect(t)
	path, err := owner.CreateProtectedEphemeralSequential("/go-", []byte("mine"), open)
	check(t, err)
	_, err = watcher.Sync(path)
	check(t, err)
	data, stat, events, err := watcher.GetW(path)
	check(t, err)
	if string(data) != "mine" || stat.EphemeralOwner != owner.SessionID() {
		t.Fatalf("read %q with %+v", data, stat)
	}
	owner.Close()
	if event := <-events; event.Type != zk.EventNodeDeleted || event.Path != path {
		t.Fatalf("got %+v", event)
	}
}

func TestFailedMultiChangesNothing(t *testing.T) {
	conn := connect(t)
	_, err := conn.Multi(
		&zk.CreateRequest{Path: "/go-multi", Acl: open},
		&zk.CheckVersionRequest{Path: "/go-multi", Version: 1})
	if !errors.Is(err, zk.ErrBadVersion) {
		t.Fatalf("the multi ends with %v", err)
	}
	if exists, _, err := conn.Exists("/go-multi"); exists || err != nil {
		t.Fatalf("exists is %v, %v", exists, err)
	}
}

func TestDigestProtectsAZnode(t *testing.T) {
	conn := connect(t)
	_, err := conn.Create("/go-secret", []byte("s"), 0, zk.DigestACL(zk.PermAll, "ann", "1"))
	check(t, err)
	if _, _, err = conn.Get("/go-secret"); !errors.Is(err, zk.ErrNoAuth) {
		t.Fatalf("a stranger gets %v", err)
	}
	check(t, conn.AddAuth("digest", []byte("ann:1")))
	_, _, err = conn.Get("/go-secret")
	check(t, err)
}

// increment writes without a version, so only the lock keeps the count right.
func increment(conn *zk.Conn) error {
	lock := zk.NewLock(conn, "/go-lock", open)
	if err := lock.Lock(); err != nil {
		return err
	}
	data, _, readErr := conn.Get("/go-count")
	count, parseErr := strconv.Atoi(string(data))
	_, writeErr := conn.Set("/go-count", []byte(strconv.Itoa(count+1)), -1)
	return errors.Join(readErr, parseErr, writeErr, lock.Unlock())
}

func TestLockExcludes(t *testing.T) {
	conn := connect(t)
	_, err := conn.Create("/go-count", []byte("0"), 0, open)
	check(t, err)
	var workers sync.WaitGroup
	for range 4 {
		own := connect(t)
		workers.Add(1)
		go func() {
			defer workers.Done()
			for range 25 {
				if err := increment(own); err != nil {
					t.Error(err)
				}
			}
		}()
	}
	workers.Wait()
	_, err = conn.Sync("/go-count")
	check(t, err)
	if data, _, err := conn.Get("/go-count"); string(data) != "100" {
		t.Fatalf("the count is %q, %v", data, err)
	}
}
