package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"clusterkit"
)

// instance is the driver's state as one instance of a sharded service.
type instance struct {
	kit  *clusterkit.ClusterKit
	kept clusterkit.Route // The request "confirm" checks it.
}

// A script makes the callbacks record their calls in the journal, and follow the story's rules.
type script struct{ node, journal, rules string }

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s script) record(event, subject string) {
	file, err := os.OpenFile(s.journal, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	must(err)
	_, err = fmt.Fprintln(file, s.node, event, subject)
	must(err)
	must(file.Close())
}

func (s script) rule(callback, partition string) string {
	text, err := os.ReadFile(s.rules)
	must(err)
	var rules map[string]string
	must(json.Unmarshal(text, &rules))
	if rule, found := rules[callback+" "+partition]; found {
		return rule
	}
	return rules[callback]
}

func (s script) call(ctx context.Context, callback, partition, source string) error {
	subject := callback + " " + partition + " " + source
	s.record("began", subject)
	for isCanceled := false; ; time.Sleep(10 * time.Millisecond) {
		if !isCanceled && ctx.Err() != nil {
			isCanceled = true
			s.record("canceled", subject)
		}
		switch rule := s.rule(callback, partition); {
		case rule == "hold", rule == "block" && !isCanceled:
		case rule == "fail":
			s.record("failed", subject)
			return errors.New("the disk is full")
		default:
			s.record("succeeded", subject)
			return nil
		}
	}
}

func (d *driver) shard(r request) (_ words, err error) {
	s := script{r.ID, r.Journal, r.Rules}
	d.kit, err = clusterkit.New(clusterkit.Options{
		Config:  clusterkit.Config{Addresses: r.Addresses},
		Service: r.Service,
		Merge: func(ctx context.Context, partition, source string) error {
			return s.call(ctx, "merge", partition, source)
		},
		Drop: func(ctx context.Context, partition string) error { return s.call(ctx, "drop", partition, "") },
	})
	if err != nil {
		return nil, err
	}
	d.kit.OnNodeJoin(func(event *clusterkit.NodeJoinEvent) { s.record("joined", event.Node.ID) })
	return ok, d.kit.Start()
}

func (d *driver) shardRoute(r request) (words, error) {
	route, err := d.kit.Route(r.Key)
	if r.Keep {
		d.kept = route
	}
	return words{"partition": route.Partition, "epoch": route.Epoch, "is_local": route.IsLocal,
		"primary": route.Primary, "replicas": append([]string{}, route.Replicas...)}, err
}

func (d *driver) confirm(request) (words, error) { return ok, d.kept.Confirm() }

func (d *driver) closeShard(request) (words, error) { return ok, d.kit.Stop() }
