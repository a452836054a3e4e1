package main

import (
	"reflect"
	"testing"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

var (
	done    = model.MaybeEtcdResponse{}
	lost    = model.MaybeEtcdResponse{Error: "context deadline exceeded"}
	refused = model.MaybeEtcdResponse{EtcdResponse: model.EtcdResponse{ClientError: mvcc.ErrCompacted.Error()}}
)

// compaction returns a call that takes 5 ns.
func compaction(at, revision int64, response model.MaybeEtcdResponse) porcupine.Operation {
	request := model.EtcdRequest{Type: model.Compact, Compact: &model.CompactRequest{Revision: revision}}
	return porcupine.Operation{Input: request, Output: response, Call: at, Return: at + 5}
}

func settled(calls ...porcupine.Operation) []porcupine.Operation {
	reports := []report.ClientReport{{KeyValue: calls}}
	return settleAll(reports, orderOf(reports))[0].KeyValue
}

func TestFailedCompactionStaysOnlyIfARefusalMayNeedIt(t *testing.T) {
	failed := compaction(100, 50, lost)
	for name, each := range map[string]struct {
		others []porcupine.Operation
		stays  bool
	}{
		"no refusal":           {[]porcupine.Operation{compaction(200, 60, done)}, false},
		"its revision":         {[]porcupine.Operation{compaction(200, 50, refused)}, true},
		"a higher revision":    {[]porcupine.Operation{compaction(200, 51, refused)}, false},
		"an earlier refusal":   {[]porcupine.Operation{compaction(90, 40, refused)}, false},
		"a refusal meanwhile":  {[]porcupine.Operation{compaction(98, 40, refused)}, true},
		"another reason":       {[]porcupine.Operation{compaction(10, 40, done), compaction(200, 40, refused)}, false},
		"a reason too low":     {[]porcupine.Operation{compaction(10, 39, done), compaction(200, 40, refused)}, true},
		"a reason maybe later": {[]porcupine.Operation{compaction(198, 60, done), compaction(200, 40, refused)}, true},
	} {
		all := append(each.others, failed)
		want := each.others
		if each.stays {
			want = all
		}
		if got := settled(all...); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the settled history has %d calls instead of %d", name, len(got), len(want))
		}
	}
}

func TestRevocationIsDoneOnlyIfItHasFoundNoLease(t *testing.T) {
	request := model.EtcdRequest{Type: model.LeaseRevoke, LeaseRevoke: &model.LeaseRevokeRequest{LeaseID: 7}}
	notFound := model.MaybeEtcdResponse{Error: "etcdserver: requested lease not found"}

	got := settled(
		porcupine.Operation{Input: request, Output: lost, Call: 10, Return: 20},
		porcupine.Operation{Input: request, Output: notFound, Call: 30, Return: 40})

	want := []porcupine.Operation{
		{Input: request, Output: lost, Call: 10, Return: 20},
		{Input: request, Output: model.MaybeEtcdResponse{Persisted: true}, Call: 30, Return: 40}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the settled history is %v instead of %v", got, want)
	}
}
