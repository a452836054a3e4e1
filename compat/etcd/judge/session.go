package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
	"google.golang.org/grpc/metadata"
)

const (
	callsPerSecond   = 200
	compactionPeriod = 3 * time.Second

	// The reduced call rate for testing local reads. A read is local only if its replica is not delaying an older write,
	// so the writes must leave gaps.
	sparseCallsPerSecond = 10
	readerPause          = 20 * time.Millisecond

	// The timeout of a call is longer than in etcd's tests, because each call without an answer multiplies the orders that
	// Porcupine tries.
	callTimeout = 3 * time.Second

	// How long a healthy cluster may take for a step before or after the traffic.
	patience = time.Minute
)

var errWatcherBehind = errors.New("a watcher has not caught up within a minute")

// A session is one run of the traffic.
type session struct {
	endpoints   []string
	load        traffic.Traffic
	group       string
	user        string
	isControl   bool
	mostlyReads bool
}

// record sends the traffic until meanwhile returns, and reports what each client has seen. Once the traffic has run, it
// returns the reports even if it also returns an error.
func (s session) record(meanwhile func()) ([]report.ClientReport, error) {
	traffic.RequestTimeout = callTimeout
	ctx, err := s.withMetadata(context.Background())
	if err != nil {
		return nil, err
	}
	ids, start := identity.NewIDProvider(), time.Now()
	callers, watchers := client.NewSet(ids, start), client.NewSet(ids, start)
	if err := s.requireEmpty(ctx, callers); err != nil {
		return nil, err
	}

	// One watcher at each node follows all keys from the first revision.
	watching, stopWatching := context.WithCancel(ctx)
	defer stopWatching()
	lastRevision, watched := make(chan int64, 1), make(chan error, 1)
	go func() {
		watched <- client.CollectClusterWatchEvents(watching, client.CollectClusterWatchEventsParam{
			Lg: zap.NewNop(), Endpoints: s.endpoints, MaxRevisionChan: lastRevision, ClientSet: watchers,
		})
	}()

	var running sync.WaitGroup
	finish := make(chan struct{})
	if err := s.begin(ctx, &running, callers, finish); err != nil {
		return nil, err
	}
	meanwhile()
	close(finish)
	running.Wait()

	if err = s.putLast(ctx, callers); err == nil {
		if s.isControl {
			lastRevision <- 2 // In a control run, the failure must come from the model, not from the wait below.
		} else {
			lastRevision <- report.OperationsMaxRevision(callers.Reports())
		}
		select {
		case err = <-watched:
		case <-time.After(patience):
			err = errWatcherBehind
		}
	}
	stopWatching()
	return slices.Concat(callers.Reports(), watchers.Reports()), err
}

// withMetadata adds the group and the user's token. The clients of etcd's tests have no settings for them.
func (s session) withMetadata(ctx context.Context) (context.Context, error) {
	if s.group != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "quorate-group", s.group)
	}
	if s.user == "" {
		return ctx, nil
	}
	plain, err := clientv3.New(clientv3.Config{Endpoints: s.endpoints, Logger: zap.NewNop()})
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	name, password, _ := strings.Cut(s.user, ":")
	login, err := plain.Authenticate(limited, name, password)
	if err != nil {
		return nil, fmt.Errorf("the login of %s failed: %w", name, err)
	}
	return metadata.AppendToOutgoingContext(ctx, "token", login.Token), nil
}

// requireEmpty records the read of revision 1 with which the model begins.
func (s session) requireEmpty(ctx context.Context, callers *client.ClientSet) error {
	first, err := callers.NewClient(s.endpoints)
	if err != nil {
		return err
	}
	defer first.Close()
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	found, err := first.Get(limited, "key")
	if err != nil {
		return fmt.Errorf("the first read failed: %w", err)
	}
	if found.Header.Revision != 1 {
		return fmt.Errorf("the group must be new, but has revision %d", found.Header.Revision)
	}
	return nil
}

// begin starts the clients that call, watch and compact.
func (s session) begin(ctx context.Context, running *sync.WaitGroup, callers *client.ClientSet, finish <-chan struct{}) error {
	pace := rate.NewLimiter(callsPerSecond, callsPerSecond/4)
	watchPace := pace
	if s.mostlyReads {
		pace, watchPace = rate.NewLimiter(sparseCallsPerSecond, 1), rate.NewLimiter(sparseCallsPerSecond, 1)
		for _, endpoint := range s.endpoints {
			reader, err := callers.NewClient([]string{endpoint})
			if err != nil {
				return err
			}
			running.Go(func() { keepReading(ctx, reader, finish) })
		}
	}
	keys, objects := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	clients := traffic.KeyValue{MemberClientCount: len(s.endpoints), ClusterClientCount: 2}
	err := traffic.SimulateKeyValueTraffic(ctx, running, &clients, s.endpoints, callers, s.load, traffic.RunTrafficLoopParam{
		QPSLimiter:                         pace,
		IDs:                                callers.IdentityProvider(),
		LeaseIDStorage:                     identity.NewLeaseIDStorage(),
		NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(3),
		KeyStore:                           keys,
		Storage:                            objects,
		Finish:                             finish,
	})
	if err != nil {
		return err
	}
	err = traffic.SimulateWatchTraffic(ctx, running, &traffic.WatchDefault, s.endpoints, callers, s.load, traffic.RunWatchLoopParam{
		Config: traffic.WatchDefault, QPSLimiter: watchPace, KeyStore: keys, Storage: objects, Finish: finish, Logger: zap.NewNop(),
	})
	// A compactor asks its first endpoint for the status, which a node without the replica refuses. So two compactors run,
	// with different first endpoints.
	for _, endpoints := range [][]string{s.endpoints, s.endpoints[1:]} {
		if err == nil && len(endpoints) > 0 {
			err = traffic.SimulateCompactionTraffic(ctx, running, &traffic.CompactionDefault, endpoints, callers, restarting{s.load},
				traffic.RunCompactLoopParam{Period: 2 * compactionPeriod, Finish: finish})
		}
	}
	return err
}

// keepReading reads one key. The model checks the revision of each answer, so it notices a missed write of any key.
func keepReading(ctx context.Context, reader *client.RecordingClient, finish <-chan struct{}) {
	defer reader.Close()
	for {
		select {
		case <-finish:
			return
		case <-time.After(readerPause):
			limited, cancel := context.WithTimeout(ctx, callTimeout)
			_, _ = reader.Get(limited, "key0") // The client records the result.
			cancel()
		}
	}
}

// putLast ends the history with a put that succeeds. Its revision follows that of each write that has taken effect.
func (s session) putLast(ctx context.Context, callers *client.ClientSet) error {
	last, err := callers.NewClient(s.endpoints)
	if err != nil {
		return err
	}
	for attempt, end := 0, time.Now().Add(patience); ; attempt++ {
		limited, cancel := context.WithTimeout(ctx, callTimeout)
		_, err := last.Put(limited, "end", strconv.Itoa(attempt))
		cancel()
		if err == nil {
			return nil
		}
		if time.Now().After(end) {
			return fmt.Errorf("the last put failed: %w", err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// restarting restarts etcd's loop of compactions. That loop panics if a status names a revision before its last
// compaction, as that of a lagging replica does.
type restarting struct{ traffic.Traffic }

func (r restarting) RunCompactLoop(ctx context.Context, c *client.RecordingClient, param traffic.RunCompactLoopParam) {
	defer func() {
		if recover() != nil {
			r.RunCompactLoop(ctx, c, param)
		}
	}()
	r.Traffic.RunCompactLoop(ctx, c, param)
}
