// Shop shows a write that takes effect once, a fenced lock, and a transaction across groups.
//
// Usage: go run . HOST:PORT,HOST:PORT,...
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/protoadapt"

	quoratepb "shop/quorate/v1"
)

const (
	// The session belongs to this group, because its name comes first among those of the transaction.
	orders = "orders"
	stock  = "stock"

	attempts   = 5
	timeout    = 2 * time.Second
	ttlSeconds = 30
)

var (
	// The write has not taken effect, and never will.
	errNoEffect = errors.New("the write had no effect")
	// The write may have taken effect, and still can until the session writes again or ends.
	errUnknownOutcome = errors.New("the outcome is unknown")
)

func in(group string) context.Context {
	return metadata.AppendToOutgoingContext(context.Background(), "quorate-group", group)
}

// repeat sends a request that is safe to repeat. etcd's client tries the nodes in turn.
func repeat[T any](ctx context.Context, send func(context.Context) (T, error)) (T, error) {
	for attempt := 1; ; attempt++ {
		limited, cancel := context.WithTimeout(ctx, timeout)
		answer, err := send(limited)
		cancel()
		if !isTransient(err) || attempt == attempts {
			return answer, err
		}
		time.Sleep(time.Duration(attempt) * 200 * time.Millisecond)
	}
}

func isTransient(err error) bool {
	code := status.Code(err)
	if known := (rpctypes.EtcdError{}); errors.As(err, &known) {
		code = known.Code()
	}
	return code == codes.Unavailable || code == codes.DeadlineExceeded || errors.Is(err, context.DeadlineExceeded)
}

// withLease grants a lease, renews it while work runs, and then revokes it.
func withLease(client *clientv3.Client, work func(clientv3.LeaseID) error) error {
	lease, err := repeat(in(orders), func(ctx context.Context) (*clientv3.LeaseGrantResponse, error) {
		return client.Grant(ctx, ttlSeconds)
	})
	if err != nil {
		return err
	}
	// If the revocation fails, the lease expires.
	defer repeat(in(orders), func(ctx context.Context) (any, error) { return client.Revoke(ctx, lease.ID) })
	renewing, stop := context.WithCancel(in(orders))
	defer stop()
	go func() {
		for {
			select {
			case <-renewing.Done():
				return
			case <-time.After(ttlSeconds * time.Second / 3):
				// KeepAlive would drop the context's metadata, and renew in the wrong group.
				repeat(renewing, func(ctx context.Context) (any, error) { return client.KeepAliveOnce(ctx, lease.ID) })
			}
		}
	}()
	return work(lease.ID)
}

// A session numbers writes, so that each takes effect at most once. It takes one write at a time.
type session struct {
	service quoratepb.SessionsClient
	id      string
	number  int64
}

func openSession(client *clientv3.Client, lease clientv3.LeaseID) (*session, error) {
	service := quoratepb.NewSessionsClient(client.ActiveConnection())
	opened, err := repeat(in(orders), func(ctx context.Context) (*quoratepb.OpenSessionResponse, error) {
		return service.Open(ctx, &quoratepb.OpenSessionRequest{LeaseId: int64(lease)})
	})
	if err != nil {
		return nil, err
	}
	return &session{service: service, id: opened.Session}, nil
}

func write[T any](s *session, send func(context.Context) (T, error)) (T, error) {
	s.number++
	// The last number in the metadata acknowledges all earlier writes, so none of them can overtake this one.
	place := fmt.Sprintf("%s/%d/%d", s.id, s.number, s.number-1)
	numbered := metadata.AppendToOutgoingContext(in(orders), "quorate-session", place)
	answer, failure := repeat(numbered, send)
	if failure == nil {
		return answer, nil
	}
	// An attempt may have taken effect, or may still be on its way. Settle determines the outcome.
	settled, err := repeat(in(orders), func(ctx context.Context) (*quoratepb.SettleResponse, error) {
		return s.service.Settle(ctx, &quoratepb.SettleRequest{Session: s.id, Sequence: s.number, Acknowledged: s.number - 1})
	})
	if err == nil && !settled.TookEffect {
		return answer, fmt.Errorf("%w: %w", errNoEffect, failure)
	}
	if err == nil {
		answer, err = repeat(numbered, send) // Gets the stored answer.
	}
	if err != nil {
		return answer, fmt.Errorf("%w: %w", errUnknownOutcome, err)
	}
	return answer, nil
}

// read returns the number stored at a key, or 0 for a missing key, and the record of the read that a commit has to
// check.
func read(client *clientv3.Client, group, key string) (int, *quoratepb.GroupPart, error) {
	answer, err := repeat(in(group), func(ctx context.Context) (*clientv3.GetResponse, error) {
		return client.Get(ctx, key)
	})
	if err != nil {
		return 0, nil, err
	}
	var ofHeader quoratepb.GroupOfHeader
	header, err := proto.Marshal(protoadapt.MessageV2Of(answer.Header))
	if err = errors.Join(err, proto.Unmarshal(header, &ofHeader)); err != nil {
		return 0, nil, err
	}
	seen := &quoratepb.SeenRange{Key: []byte(key), Count: answer.Count, Revision: answer.Header.Revision}
	part := &quoratepb.GroupPart{Group: group, Number: ofHeader.Group, Reads: []*quoratepb.SeenRange{seen}}
	if answer.Count == 0 {
		return 0, part, nil
	}
	value, err := strconv.Atoi(string(answer.Kvs[0].Value))
	return value, part, err
}

func put(key string, value int) *etcdserverpb.RequestOp {
	request := &etcdserverpb.PutRequest{Key: []byte(key), Value: []byte(strconv.Itoa(value))}
	return &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: request}}
}

func openShop(client *clientv3.Client, s *session) error {
	_, err := write(s, func(ctx context.Context) (any, error) { return client.Put(ctx, "shop", "open") })
	if err == nil {
		fmt.Println("opened the shop")
	}
	return err
}

// numberInvoice takes the next number under the lock "invoices", which ends with its lease.
func numberInvoice(client *clientv3.Client, s *session) error {
	return withLease(client, func(lease clientv3.LeaseID) (err error) {
		queue := &quoratepb.QueueRange{Key: []byte("quorate/lock/invoices/"), RangeEnd: []byte("quorate/lock/invoices0")}
		key := fmt.Sprintf("%s%x", queue.Key, lease)
		enter := &quoratepb.EnterRequest{Key: []byte(key), Lease: int64(lease), Range: queue, WaitMillis: 1000}
		var place *quoratepb.PlaceResponse
		for !place.GetFirst() { // The node waits, and the key keeps its place in the queue.
			place, err = repeat(in(orders), func(ctx context.Context) (*quoratepb.PlaceResponse, error) {
				return quoratepb.NewQueuesClient(client.ActiveConnection()).Enter(ctx, enter)
			})
			if err != nil {
				return err
			}
		}
		token := place.Created

		last, _, err := read(client, orders, "invoice")
		if err != nil {
			return err
		}
		// A pause can outlast the lease, so the write itself checks that the lock is still held.
		fence := clientv3.Compare(clientv3.CreateRevision(key), "=", token)
		answer, err := write(s, func(ctx context.Context) (*clientv3.TxnResponse, error) {
			return client.Txn(ctx).If(fence).Then(clientv3.OpPut("invoice", strconv.Itoa(last+1))).Commit()
		})
		if err != nil {
			return err
		}
		if !answer.Succeeded {
			return fmt.Errorf("%w: the lock was lost", errNoEffect)
		}
		fmt.Printf("wrote invoice %d with the fencing token %d\n", last+1, token)
		return nil
	})
}

// sellApple changes both groups or neither. After a conflict, it begins again with the reads.
func sellApple(client *clientv3.Client, s *session) error {
	for conflicts := range 10 {
		apples, inStock, err := read(client, stock, "apples")
		if err != nil {
			return err
		}
		if apples < 1 {
			return errors.New("no apple is left")
		}
		sold, inOrders, err := read(client, orders, "sold")
		if err != nil {
			return err
		}
		inStock.Writes = append(inStock.Writes, put("apples", apples-1))
		inOrders.Writes = append(inOrders.Writes, put("sold", sold+1))
		request := &quoratepb.CommitRequest{Parts: []*quoratepb.GroupPart{inOrders, inStock}}
		answer, err := write(s, func(ctx context.Context) (*quoratepb.CommitResponse, error) {
			return quoratepb.NewTransactionsClient(client.ActiveConnection()).Commit(ctx, request)
		})
		if err != nil {
			return err
		}
		if answer.Committed {
			fmt.Printf("sold an apple: %d sold, %d left\n", sold+1, apples-1)
			return nil
		}
		time.Sleep(rand.N(10 * time.Millisecond << conflicts))
	}
	return fmt.Errorf("%w: too many conflicts", errNoEffect)
}

func run(endpoints string) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(endpoints, ",")})
	if err != nil {
		return err
	}
	defer client.Close()
	return withLease(client, func(lease clientv3.LeaseID) error {
		s, err := openSession(client, lease)
		if err != nil {
			return err
		}
		if err := openShop(client, s); err != nil {
			return err
		}
		if err := numberInvoice(client, s); err != nil {
			return err
		}
		return sellApple(client, s)
	})
}

func main() {
	endpoints := "127.0.0.1:2379"
	if len(os.Args) > 1 {
		endpoints = os.Args[1]
	}
	if err := run(endpoints); err != nil {
		log.Fatal(err)
	}
}
