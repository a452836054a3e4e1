package main

import (
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// settleAll decides the outcomes of failed calls where the rest of the history shows them. A failed call may take effect
// at any later time or never, so each one that stays open multiplies the orders that Porcupine has to try.
//
// Each decision only rules out orders. So a wrong decision can make the judge reject a history, but never accept one.
func settleAll(reports []report.ClientReport, writes order) []report.ClientReport {
	refusals := unexplainedRefusals(reports)
	settled := slices.Clone(reports)
	for i, r := range reports {
		settled[i].KeyValue = nil
		for _, call := range r.KeyValue {
			matters := true
			if responseOf(call).Error != "" {
				switch requestOf(call).Type {
				case model.Txn:
					call, matters = settleTransaction(call, writes)
				case model.Compact:
					matters = mayHaveCaused(call, refusals)
				case model.LeaseRevoke:
					call = settleRevocation(call)
				}
			}
			if matters {
				settled[i].KeyValue = append(settled[i].KeyValue, call)
			}
		}
	}
	return settled
}

// settleTransaction looks for the puts of a failed transaction among the events. It returns false for a transaction
// that has had no effect.
func settleTransaction(call porcupine.Operation, writes order) (porcupine.Operation, bool) {
	request := requestOf(call)
	mayHaveEffect := slices.ContainsFunc(request.Txn.AllOperations(), func(each model.EtcdOperation) bool {
		return each.Type == model.DeleteOperation
	})
	for _, put := range putsOf(request) {
		seen, isSeen := writes.puts[put]
		if isSeen && writes.senders[put] == 1 {
			call.Output = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: seen.revision}
			call.Return = max(call.Call+1, seen.at.Nanoseconds())
			return call, true
		}
		mayHaveEffect = mayHaveEffect || isSeen
	}
	return call, mayHaveEffect
}

// settleRevocation counts a revocation that has found no lease as done. It cannot be left out, because the client
// repeats the call, and an earlier attempt may have revoked the lease.
func settleRevocation(call porcupine.Operation) porcupine.Operation {
	if responseOf(call).Error == rpctypes.ErrLeaseNotFound.Error() {
		call.Output = model.MaybeEtcdResponse{Persisted: true}
	}
	return call
}

// mayHaveCaused tells whether a failed compaction could be the reason for one of the refusals. Among the calls that
// Porcupine checks, a compaction has no other effect.
func mayHaveCaused(failed porcupine.Operation, refusals []porcupine.Operation) bool {
	return slices.ContainsFunc(refusals, func(refusal porcupine.Operation) bool {
		return failed.Call <= refusal.Return && covers(failed, refusal)
	})
}

// unexplainedRefusals returns the compactions that were refused as already done, although no acknowledged compaction
// had reached their revision when they began.
func unexplainedRefusals(reports []report.ClientReport) []porcupine.Operation {
	var acknowledged, refusals []porcupine.Operation
	for _, r := range reports {
		for _, call := range r.KeyValue {
			switch response := responseOf(call); {
			case requestOf(call).Type != model.Compact || response.Error != "":
			case response.ClientError == "":
				acknowledged = append(acknowledged, call)
			case response.ClientError == mvcc.ErrCompacted.Error():
				refusals = append(refusals, call)
			}
		}
	}
	return slices.DeleteFunc(refusals, func(refusal porcupine.Operation) bool {
		return slices.ContainsFunc(acknowledged, func(done porcupine.Operation) bool {
			return done.Return < refusal.Call && covers(done, refusal)
		})
	})
}

// covers tells whether a compaction reaches the revision of another.
func covers(compaction, other porcupine.Operation) bool {
	return requestOf(compaction).Compact.Revision >= requestOf(other).Compact.Revision
}

func requestOf(call porcupine.Operation) model.EtcdRequest {
	return call.Input.(model.EtcdRequest)
}

func responseOf(call porcupine.Operation) model.MaybeEtcdResponse {
	return call.Output.(model.MaybeEtcdResponse)
}
