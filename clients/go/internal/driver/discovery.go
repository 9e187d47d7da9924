package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sort"
	"sync/atomic"
	"time"

	"clusterkit"
)

// discovery is the driver's state for registrations and for the watched list.
type discovery struct {
	registrations map[string]*clusterkit.Registration
	isUnhealthy   atomic.Bool
	serviceWatch  *clusterkit.ServiceWatch
	instances     []clusterkit.Instance // This is the list that was returned last.
}

func (r request) service() clusterkit.Service {
	return clusterkit.Service{
		Name: r.Service, ID: r.ID, Address: r.Address, Port: r.Port, Tags: r.Tags, ClusterWide: r.ClusterWide,
	}
}

func statusOf(healthy bool) clusterkit.Status {
	if healthy {
		return clusterkit.Passing
	}
	return clusterkit.Critical
}

func (d *driver) offer(r request) (words, error) {
	service := r.service()
	service.Checks = []clusterkit.Check{{TTL: time.Duration(r.TTLs) * time.Second}}
	return ok, d.client.Register(ctx, service)
}

func (d *driver) report(r request) (words, error) {
	return ok, d.client.Report(ctx, r.Service, r.ID, statusOf(r.Well), "")
}

func (d *driver) find(r request) (words, error) {
	instances, err := d.client.Find(ctx, r.Service, r.Tags...)
	found := []string{}
	for _, one := range instances {
		found = append(found, fmt.Sprintf("%s %s:%d", one.Node, one.Address, one.Port))
	}
	return words{"found": found}, err
}

func (d *driver) withdraw(r request) (words, error) {
	removed, err := d.client.Deregister(ctx, r.Service, r.ID)
	return words{"removed": removed}, err
}

func (d *driver) register(r request) (words, error) {
	registration, err := d.client.NewRegistration(ctx, r.service(), clusterkit.RegistrationOptions{
		TTL: milliseconds(r.TTLMs), DeregisterAfter: milliseconds(r.DeregisterAfterMs),
		Health: func(context.Context) (clusterkit.Status, string) { return statusOf(!d.isUnhealthy.Load()), "" },
	})
	if err != nil {
		return nil, err
	}
	if d.registrations == nil {
		d.registrations = map[string]*clusterkit.Registration{}
	}
	if r.ID == "" {
		r.ID = r.Service
	}
	d.registrations[r.ID] = registration
	return ok, nil
}

func (d *driver) health(r request) (words, error) {
	d.isUnhealthy.Store(!r.Well)
	return ok, nil
}

func (d *driver) deregister(r request) (words, error) { return ok, d.registrations[r.ID].Close() }

func (d *driver) track(r request) (_ words, err error) {
	if d.serviceWatch, err = d.client.WatchService(ctx, r.Service, r.Tags...); err == nil {
		d.instances = d.serviceWatch.Instances()
	}
	return ok, err
}

func (d *driver) tracked(r request) (words, error) {
	limited, cancel := context.WithTimeout(ctx, milliseconds(r.WaitMs))
	defer cancel()
	if _, err := d.serviceWatch.Wait(limited, d.instances); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	d.instances = d.serviceWatch.Instances()
	found := []string{}
	for _, one := range d.instances {
		found = append(found, fmt.Sprint(one.ID, ":", one.Port))
	}
	sort.Strings(found)
	return words{"found": found, "age_ms": int64(math.Min(float64(d.serviceWatch.Age().Milliseconds()), 1e9))}, nil
}
