// Command load puts keys through etcd's client and watches them, until it gets SIGTERM. The tests of the Helm chart
// run it in a pod during an upgrade.
//
//	load ENDPOINT PREFIX
//
// It takes TLS and a login from etcdctl's variables. It logs each put that fails or takes a second. At the end, it
// prints its counts as JSON.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	writers    = 4
	pause      = 50 * time.Millisecond // between two puts of a writer
	putTimeout = 5 * time.Second       // etcdctl's default
	patience   = time.Minute
	longestRun = 30 * time.Minute
)

type counts struct {
	Acknowledged     int   `json:"acknowledged"`
	Failed           int   `json:"failed"`
	Lost             int   `json:"lost"`
	MissedEvents     int   `json:"missedEvents"`
	UnorderedEvents  int   `json:"unorderedEvents"`
	SlowestPutMillis int64 `json:"slowestPutMillis"`
}

type load struct {
	client *etcd.Client
	prefix string

	mutex        sync.Mutex
	counts       counts
	acknowledged map[string]bool
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: load ENDPOINT PREFIX")
	}
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	running, cancel := context.WithTimeout(running, longestRun)
	defer cancel()

	run := &load{client: connect(os.Args[1]), prefix: os.Args[2], acknowledged: map[string]bool{}}
	watched := make(chan map[string]bool, 1)
	first := run.mark("begin")
	go func() { watched <- run.watch(first) }()
	log.Print("writing")
	var group sync.WaitGroup
	for writer := range writers {
		group.Go(func() { run.write(running, writer) })
	}
	group.Wait()

	run.mark("end")
	select {
	case keys := <-watched:
		run.counts.MissedEvents = run.countMissingIn(keys)
	case <-time.After(patience):
		log.Fatal("the watcher has not got the last event")
	}
	run.counts.Lost = run.countMissingIn(run.stored())
	run.counts.Acknowledged = len(run.acknowledged)
	fmt.Println(string(must(json.Marshal(run.counts))))
}

func connect(endpoint string) *etcd.Client {
	config := etcd.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop(), DialTimeout: patience,
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second,
		Username: os.Getenv("ETCDCTL_USER"), Password: os.Getenv("ETCDCTL_PASSWORD")}
	if ca := os.Getenv("ETCDCTL_CACERT"); ca != "" {
		files := transport.TLSInfo{TrustedCAFile: ca, CertFile: os.Getenv("ETCDCTL_CERT"), KeyFile: os.Getenv("ETCDCTL_KEY")}
		config.TLS = must(files.ClientConfig())
	}
	return must(etcd.New(config))
}

// mark puts a marker key for the watcher, and returns its revision.
func (run *load) mark(name string) int64 {
	call, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return must(run.client.Put(call, run.prefix+name, "")).Header.Revision
}

func (run *load) write(running context.Context, writer int) {
	for n := 0; running.Err() == nil; n++ {
		key, start := fmt.Sprintf("%s%d/%d", run.prefix, writer, n), time.Now()
		call, cancel := context.WithTimeout(context.Background(), putTimeout)
		_, err := run.client.Put(call, key, "value")
		cancel()
		took := time.Since(start)
		if err != nil || took > time.Second {
			log.Printf("a put took %v, with the error %v", took.Round(time.Millisecond), err)
		}
		run.mutex.Lock()
		run.counts.SlowestPutMillis = max(run.counts.SlowestPutMillis, took.Milliseconds())
		if err == nil {
			run.acknowledged[key] = true
		} else {
			run.counts.Failed++
		}
		run.mutex.Unlock()
		time.Sleep(pause)
	}
}

// watch returns the keys of all events up to the mark "end". A watch that ends counts as a failed call, and the next
// one continues after its last event.
func (run *load) watch(first int64) map[string]bool {
	keys, last := map[string]bool{}, first-1
	for {
		for response := range run.client.Watch(context.Background(), run.prefix, etcd.WithPrefix(), etcd.WithRev(last+1)) {
			if err := response.Err(); err != nil {
				log.Print("the watch has failed: ", err)
			}
			for _, event := range response.Events {
				if event.Kv.ModRevision <= last {
					run.count(&run.counts.UnorderedEvents)
				}
				last = event.Kv.ModRevision
				keys[string(event.Kv.Key)] = true
			}
			if keys[run.prefix+"end"] {
				return keys
			}
		}
		run.count(&run.counts.Failed)
		time.Sleep(time.Second) // lets the cluster elect a leader
	}
}

func (run *load) count(counter *int) {
	run.mutex.Lock()
	defer run.mutex.Unlock()
	*counter++
}

func (run *load) stored() map[string]bool {
	call, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	keys := map[string]bool{}
	for _, each := range must(run.client.Get(call, run.prefix, etcd.WithPrefix(), etcd.WithKeysOnly())).Kvs {
		keys[string(each.Key)] = true
	}
	return keys
}

func (run *load) countMissingIn(keys map[string]bool) int {
	missing := 0
	for key := range run.acknowledged {
		if !keys[key] {
			missing++
		}
	}
	return missing
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
