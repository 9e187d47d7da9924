package clusterkit

import (
	"context"
	"encoding/base64"
	"net/http"
	"time"
)

// A Transaction applies all its operations if all its conditions hold, and none otherwise.
// It may have 128 of each.
type Transaction struct {
	If   []Condition
	Then []Op // they run in order, and each sees what the earlier ones have done
}

// A Condition is a part of [Transaction.If].
type Condition struct{ fields map[string]any }

// VersionIs holds if the value has this version. 0 means no value.
func VersionIs(key string, version uint64) Condition {
	return Condition{map[string]any{"key": key, "version": version}}
}

// Exists holds if the key has a value.
func Exists(key string) Condition { return Condition{map[string]any{"key": key, "exists": true}} }

// Absent holds if the key has no value.
func Absent(key string) Condition { return VersionIs(key, 0) }

// Held holds while the cluster counts the lock or grant as held.
func Held(fence Fence) Condition { return Condition{fence.fields()} }

// An Op is a part of [Transaction.Then].
type Op struct{ fields map[string]any }

// OpSet writes a value.
func OpSet(key string, data []byte) Op {
	return Op{map[string]any{"put": key, "value_base64": base64.StdEncoding.EncodeToString(data)}}
}

// OpSetTTL writes a value that the cluster deletes after ttl.
func OpSetTTL(key string, data []byte, ttl time.Duration) Op {
	op := OpSet(key, data)
	op.fields["ttl"] = durationText(ttl)
	return op
}

// OpGet reads a value.
func OpGet(key string) Op { return Op{map[string]any{"get": key}} }

// OpDelete removes a value, if there is one.
func OpDelete(key string) Op { return Op{map[string]any{"delete": key}} }

// OpDeletePrefix removes all values whose keys begin with prefix.
func OpDeletePrefix(prefix string) Op { return Op{map[string]any{"delete_prefix": prefix}} }

// A Result is that of one [Op].
type Result struct {
	// Value has the new Version after OpSet, and the whole value after OpGet. There, Version 0 means no value.
	Value
	// Deleted is the number of values that OpDelete or OpDeletePrefix has removed.
	Deleted int
}

// Committed describes a transaction that was applied.
type Committed struct {
	Index   uint64   // its place in the cluster's log
	Results []Result // one for each of Transaction.Then
}

// Transact applies a transaction. If a condition does not hold, it fails with [ErrVersionConflict] or [ErrFenced],
// and Error.Condition says which one.
func (c *Client) Transact(ctx context.Context, transaction Transaction) (Committed, error) {
	conditions, err := fieldsOf(transaction.If)
	if err != nil {
		return Committed{}, err
	}
	operations, err := fieldsOf(transaction.Then)
	if err != nil {
		return Committed{}, err
	}
	var told struct {
		Index   uint64
		Results []struct {
			wireValue
			Deleted int
		}
	}
	body := map[string]any{"if": conditions, "then": operations}
	r := request{method: http.MethodPost, target: "/v1/kv", json: body, into: &told}
	if _, err := c.calls.send(ctx, r); err != nil {
		return Committed{}, err
	}
	committed := Committed{Index: told.Index}
	for _, result := range told.Results {
		committed.Results = append(committed.Results, Result{result.value(), result.Deleted})
	}
	return committed, nil
}

func fieldsOf[Part Condition | Op](parts []Part) ([]map[string]any, error) {
	all := make([]map[string]any, len(parts))
	for i, part := range parts {
		all[i] = Op(part).fields
		for name, field := range all[i] {
			text, _ := field.(string)
			if err := checkUTF8(name, text); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}
