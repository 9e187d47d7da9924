package clusterkit

import (
	"context"
	"encoding/base64"
	"net/http"
	"time"
)

// A Transaction applies all of its operations atomically if all of its conditions hold, and none otherwise.
// It may have up to 128 conditions and 128 operations.
type Transaction struct {
	If []Condition
	// Then has the operations. They run in order, and each sees the effects of the earlier ones.
	Then []Op
}

// A Condition is an entry of Transaction.If. [VersionIs], [Exists], [Absent] and [Held] create one.
type Condition struct{ fields map[string]any }

// VersionIs returns a condition that holds if the key has this version. Version 0 means that the key does not
// exist.
func VersionIs(key string, version uint64) Condition {
	return Condition{map[string]any{"key": key, "version": version}}
}

// Exists returns a condition that holds if the key exists.
func Exists(key string) Condition { return Condition{map[string]any{"key": key, "exists": true}} }

// Absent returns a condition that holds if the key does not exist.
func Absent(key string) Condition { return VersionIs(key, 0) }

// Held returns a condition that holds while the fence's lock or grant is held.
func Held(fence Fence) Condition { return Condition{fence.fields()} }

// An Op is an operation in Transaction.Then. The functions whose names begin with Op create one.
type Op struct{ fields map[string]any }

// OpSet returns an operation that writes a value.
func OpSet(key string, data []byte) Op {
	return Op{map[string]any{"put": key, "value_base64": base64.StdEncoding.EncodeToString(data)}}
}

// OpSetTTL returns an operation that writes a value, which the cluster deletes after ttl.
func OpSetTTL(key string, data []byte, ttl time.Duration) Op {
	op := OpSet(key, data)
	op.fields["ttl"] = durationText(ttl)
	return op
}

// OpGet returns an operation that reads a value.
func OpGet(key string) Op { return Op{map[string]any{"get": key}} }

// OpDelete returns an operation that removes a key if it exists.
func OpDelete(key string) Op { return Op{map[string]any{"delete": key}} }

// OpDeletePrefix returns an operation that removes all keys that begin with prefix.
func OpDeletePrefix(prefix string) Op { return Op{map[string]any{"delete_prefix": prefix}} }

// A Result is the result of one [Op].
type Result struct {
	// Value has the new Version after [OpSet], and the whole value after [OpGet], where Version 0 means that
	// the key does not exist.
	Value
	// Deleted is the number of keys that [OpDelete] or [OpDeletePrefix] has removed.
	Deleted int
}

// Committed describes a transaction that was applied.
type Committed struct {
	// Index is the position of the transaction in the cluster's log.
	Index uint64
	// Results has one entry for each operation in Transaction.Then.
	Results []Result
}

// Transact applies a transaction and returns the results of its operations. If a condition does not hold,
// Transact fails with [ErrVersionConflict] or [ErrFenced], and Error.Condition identifies the condition.
func (c *Client) Transact(ctx context.Context, transaction Transaction) (Committed, error) {
	conditions, err := fieldsOf(transaction.If)
	if err != nil {
		return Committed{}, err
	}
	operations, err := fieldsOf(transaction.Then)
	if err != nil {
		return Committed{}, err
	}
	var decoded struct {
		Index   uint64
		Results []struct {
			wireValue
			Deleted int
		}
	}
	body := map[string]any{"if": conditions, "then": operations}
	r := request{method: http.MethodPost, target: "/v1/kv", json: body, into: &decoded}
	if _, err := c.calls.send(ctx, r); err != nil {
		return Committed{}, err
	}
	committed := Committed{Index: decoded.Index}
	for _, result := range decoded.Results {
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
