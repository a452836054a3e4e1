package main

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// An order is the sequence of the writes that have taken effect. etcd's tests read it from etcd's log files. Here it
// comes from the events of all watchers.
type order struct {
	revisions map[int64][]model.EtcdOperation
	puts      map[model.Event]sighting

	// How many calls contain each put. A put shows that a call has taken effect only if no other call contains it.
	senders map[model.Event]int
}

// A sighting is the earliest event of a put.
type sighting struct {
	revision int64
	at       time.Duration
}

func orderOf(reports []report.ClientReport) order {
	o := order{map[int64][]model.EtcdOperation{}, map[model.Event]sighting{}, map[model.Event]int{}}
	for _, r := range reports {
		for _, watch := range r.Watch {
			for _, response := range watch.Responses {
				o.add(response)
			}
		}
		for _, call := range r.KeyValue {
			for _, put := range putsOf(requestOf(call)) {
				o.senders[put]++
			}
		}
	}
	return o
}

func (o order) add(response model.WatchResponse) {
	revisions := map[int64][]model.EtcdOperation{}
	for _, e := range response.Events {
		write := model.EtcdOperation{Type: e.Type, Delete: model.DeleteOptions{Key: e.Key}}
		if e.Type == model.PutOperation {
			write = model.EtcdOperation{Type: e.Type, Put: model.PutOptions{Key: e.Key, Value: e.Value}}
			if first, isSeen := o.puts[e.Event]; !isSeen || response.Time < first.at {
				o.puts[e.Event] = sighting{e.Revision, response.Time}
			}
		}
		revisions[e.Revision] = append(revisions[e.Revision], write)
	}
	for revision, writes := range revisions {
		// A watcher of a prefix may see only a part of a revision.
		if len(writes) > len(o.revisions[revision]) {
			o.revisions[revision] = writes
		}
	}
}

// putsOf returns the distinct puts in all branches of a request.
func putsOf(request model.EtcdRequest) (puts []model.Event) {
	if request.Type != model.Txn {
		return nil
	}
	for _, each := range request.Txn.AllOperations() {
		put := model.Event{Type: each.Type, Key: each.Put.Key, Value: each.Put.Value}
		if each.Type == model.PutOperation && !slices.Contains(puts, put) {
			puts = append(puts, put)
		}
	}
	return puts
}

// transactions returns one transaction for each revision from 2.
func (o order) transactions() (all []model.EtcdRequest, err error) {
	for revision := int64(2); len(all) < len(o.revisions); revision++ {
		writes, isSeen := o.revisions[revision]
		if !isSeen {
			return nil, fmt.Errorf("no watcher has seen revision %d", revision)
		}
		all = append(all, model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{OperationsOnSuccess: writes}})
	}
	return all, nil
}
