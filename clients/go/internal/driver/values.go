package main

import (
	"errors"

	"clusterkit"
)

// A part is a condition or an operation of a transaction.
type part struct {
	Key, Lock, Group, Partition string
	Version, Epoch              uint64
	LockIndex                   uint64 `json:"lock_index"`
	Exists                      bool   // false is version 0

	Put, Get, Delete *string
	DeletePrefix     string `json:"delete_prefix"`
	Value            string
	TTLMs            int `json:"ttl_ms"`
}

func (r request) writeOptions() (options []clusterkit.WriteOption) {
	if r.Cas != nil {
		options = append(options, clusterkit.IfVersion(*r.Cas))
	}
	if r.TTLMs != 0 {
		options = append(options, clusterkit.WithTTL(milliseconds(r.TTLMs)))
	}
	return options
}

func (r request) readOptions() []clusterkit.ReadOption {
	if r.Local {
		return []clusterkit.ReadOption{clusterkit.Local()}
	}
	return nil
}

func (d *driver) set(r request) (words, error) {
	version, err := d.client.Set(ctx, r.Key, []byte(r.Value), r.writeOptions()...)
	return words{"version": version}, err
}

func (d *driver) get(r request) (words, error) {
	value, err := d.client.Get(ctx, r.Key, r.readOptions()...)
	if errors.Is(err, clusterkit.ErrNotFound) {
		return words{"value": nil}, nil
	}
	return words{"value": string(value.Data), "version": value.Version}, err
}

func (d *driver) delete(r request) (words, error) {
	deleted, err := d.client.Delete(ctx, r.Key, r.writeOptions()...)
	return words{"deleted": deleted}, err
}

func (d *driver) list(r request) (words, error) {
	keys, err := d.client.Keys(ctx, *r.Prefix, r.readOptions()...)
	return words{"keys": keys}, err
}

func (d *driver) values(r request) (words, error) {
	values, err := d.client.Values(ctx, *r.Prefix, r.readOptions()...)
	texts := words{}
	for _, value := range values {
		texts[value.Key] = string(value.Data)
	}
	return words{"values": texts}, err
}

func (d *driver) deletePrefix(r request) (words, error) {
	deleted, err := d.client.DeletePrefix(ctx, *r.Prefix)
	return words{"deleted": deleted}, err
}

func (p part) condition() clusterkit.Condition {
	switch {
	case p.Lock != "" || p.Group != "":
		return clusterkit.Held(clusterkit.Fence{
			Lock: p.Lock, LockIndex: p.LockIndex, Group: p.Group, Partition: p.Partition, Epoch: p.Epoch,
		})
	case p.Exists:
		return clusterkit.Exists(p.Key)
	}
	return clusterkit.VersionIs(p.Key, p.Version)
}

func (p part) op() clusterkit.Op {
	switch {
	case p.Put != nil && p.TTLMs != 0:
		return clusterkit.OpSetTTL(*p.Put, []byte(p.Value), milliseconds(p.TTLMs))
	case p.Put != nil:
		return clusterkit.OpSet(*p.Put, []byte(p.Value))
	case p.Get != nil:
		return clusterkit.OpGet(*p.Get)
	case p.Delete != nil:
		return clusterkit.OpDelete(*p.Delete)
	}
	return clusterkit.OpDeletePrefix(p.DeletePrefix)
}

func (p part) answer(result clusterkit.Result) words {
	switch {
	case p.Put != nil:
		return words{"version": result.Version}
	case p.Get != nil && result.Version == 0:
		return words{"version": 0, "value": nil}
	case p.Get != nil:
		return words{"version": result.Version, "value": string(result.Data)}
	}
	return words{"deleted": result.Deleted}
}

func (d *driver) transact(r request) (words, error) {
	var transaction clusterkit.Transaction
	for _, one := range r.If {
		transaction.If = append(transaction.If, one.condition())
	}
	for _, one := range r.Then {
		transaction.Then = append(transaction.Then, one.op())
	}
	committed, err := d.client.Transact(ctx, transaction)
	results := []words{}
	for i, result := range committed.Results {
		results = append(results, r.Then[i].answer(result))
	}
	return words{"index": committed.Index, "results": results}, err
}

func (d *driver) watch(r request) (_ words, err error) {
	if r.Prefix == nil {
		d.changes, err = d.client.WatchKeyFrom(ctx, r.Key, r.Cursor)
	} else {
		d.changes, err = d.client.WatchFrom(ctx, *r.Prefix, r.Cursor)
	}
	return ok, err
}

func (d *driver) change(r request) (words, error) {
	change, err := receive(d.changes, r.WaitMs)
	if change == nil {
		return words{"change": nil}, err
	}
	d.last = *change
	answer := words{"change": change.Kind}
	if change.Key != "" {
		answer["key"], answer["version"] = change.Key, change.Version
	}
	if change.Kind == clusterkit.Present || change.Kind == clusterkit.Set {
		answer["value"] = string(change.Data)
	}
	if change.Expired {
		answer["expired"] = true
	}
	return answer, nil
}

func (d *driver) cursor(request) (words, error) { return words{"cursor": d.last.Cursor}, nil }

func (d *driver) keep(r request) (_ words, err error) {
	if d.session == nil {
		if d.session, err = d.client.NewEphemeralSession(ctx, clusterkit.SessionOptions{}); err != nil {
			return nil, err
		}
	}
	version, err := d.session.Set(ctx, r.Key, []byte(r.Value))
	return words{"version": version}, err
}

func (d *driver) endSession(request) (words, error) {
	d.session.Close()
	d.session = nil
	return ok, nil
}
