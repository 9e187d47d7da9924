package main

import (
	"context"
	"errors"

	"clusterkit"
)

// elections is the driver's state for campaigns and for the observation.
type elections struct {
	byKey     map[string]*clusterkit.Election
	terms     map[*clusterkit.Election]*clusterkit.Term
	candidate *clusterkit.Election // The last campaign has used it.
	fence     clusterkit.Fence     // The last successful campaign has won it.
	leaders   *clusterkit.Stream[clusterkit.Leader]
}

func (d *driver) campaign(r request) (words, error) {
	if d.byKey == nil {
		d.byKey, d.terms = map[string]*clusterkit.Election{}, map[*clusterkit.Election]*clusterkit.Term{}
	}
	if d.byKey[r.Key] == nil {
		d.byKey[r.Key] = d.client.NewElection(r.Key, clusterkit.LockOptions{TTL: milliseconds(r.TTLMs)})
	}
	d.candidate = d.byKey[r.Key]
	if r.WaitMs == 0 { // A context that has already ended would not allow a single attempt.
		r.WaitMs = 1000
	}
	limited, cancel := context.WithTimeout(ctx, milliseconds(r.WaitMs))
	defer cancel()
	term, err := d.candidate.Campaign(limited, r.Value)
	if errors.Is(err, context.DeadlineExceeded) {
		return words{"lock": nil}, nil
	} else if err != nil {
		return nil, err
	}
	d.terms[d.candidate], d.fence = term, term.Fence()
	return words{"lock": term.Index()}, nil
}

func (d *driver) leads(request) (words, error) {
	term := d.terms[d.candidate]
	return words{"leads": term != nil && term.Err() == nil}, nil
}

func (d *driver) resign(request) (words, error) { return ok, d.candidate.Resign(ctx) }

func (d *driver) fenced(r request) (words, error) {
	version, err := d.client.Set(ctx, r.Key, []byte(r.Value), clusterkit.FencedBy(d.fence))
	return words{"version": version}, err
}

func leaderWords(leader clusterkit.Leader) words {
	if !leader.Exists() {
		return words{"lock": nil, "value": nil}
	}
	return words{"lock": leader.Index, "value": leader.Value}
}

func (d *driver) leader(r request) (words, error) {
	leader, err := d.client.NewElection(r.Key, clusterkit.LockOptions{}).Leader(ctx)
	return leaderWords(leader), err
}

func (d *driver) observe(r request) (_ words, err error) {
	d.leaders, err = d.client.NewElection(r.Key, clusterkit.LockOptions{}).Observe(ctx)
	return ok, err
}

func (d *driver) observed(r request) (words, error) {
	leader, err := receive(d.leaders, r.WaitMs)
	if leader == nil {
		return words{"timeout": true}, err
	}
	return leaderWords(*leader), nil
}
