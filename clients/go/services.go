package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// A Status says how a service is.
type Status string

// The statuses.
const (
	Passing  Status = "passing"
	Warning  Status = "warning"
	Critical Status = "critical"
)

// A Service is what a program registers. Only Name is required.
type Service struct {
	Name    string            `json:"-"`
	ID      string            `json:"-"`                 // unique on its node; the default is Name
	Address string            `json:"address,omitempty"` // a host; the default is that of the node
	Port    int               `json:"port,omitempty"`
	Tags    []string          `json:"tags,omitempty"`
	Meta    map[string]string `json:"meta,omitempty"`
	Checks  []Check           `json:"-"`

	// ClusterWide makes the ID unique in the cluster, so the client's first address may be a load balancer.
	// It needs Address.
	ClusterWide bool `json:"cluster_wide,omitempty"`
}

// A Check tells the node how a service is. It has one of TTL, HTTP, TCP, GRPC and Script.
// docs/develop/discovery.md explains the fields and their defaults.
type Check struct {
	TTL    time.Duration `json:"-"`                // the program calls Client.Report at least so often
	HTTP   string        `json:"http,omitempty"`   // a URL
	TCP    string        `json:"tcp,omitempty"`    // host:port
	GRPC   string        `json:"grpc,omitempty"`   // host:port, or host:port/service
	Script []string      `json:"script,omitempty"` // a program and its arguments

	ID     string `json:"id,omitempty"`
	Name   string `json:"name,omitempty"`
	Notes  string `json:"notes,omitempty"`
	Status Status `json:"status,omitempty"` // until the first result

	Interval        time.Duration `json:"-"`
	Timeout         time.Duration `json:"-"`
	DeregisterAfter time.Duration `json:"-"` // removes a service that is critical for so long

	Method      string            `json:"method,omitempty"`
	Headers     map[string]string `json:"headers,omitempty"`
	Body        string            `json:"body,omitempty"`
	NoRedirects bool              `json:"no_redirects,omitempty"`

	TLS            bool   `json:"tls,omitempty"` // with TCP and GRPC
	ServerName     string `json:"server_name,omitempty"`
	AnyCertificate bool   `json:"any_certificate,omitempty"`

	SuccessesBeforePassing int `json:"successes_before_passing,omitempty"`
	FailuresBeforeWarning  int `json:"failures_before_warning,omitempty"`
	FailuresBeforeCritical int `json:"failures_before_critical,omitempty"`
	OutputBytes            int `json:"output_bytes,omitempty"`
}

type wireCheck struct {
	Check
	TTL             wireDuration `json:"ttl,omitempty"`
	Interval        wireDuration `json:"interval,omitempty"`
	Timeout         wireDuration `json:"timeout,omitempty"`
	DeregisterAfter wireDuration `json:"deregister_after,omitempty"`
}

// An Instance is a service that was found.
type Instance struct {
	Name    string            `json:"service"`
	ID      string            `json:"id"`
	Node    string            `json:"node"`
	Address string            `json:"address"` // a host
	Port    int               `json:"port"`
	Tags    []string          `json:"tags"`
	Meta    map[string]string `json:"meta"`
	Status  Status            `json:"status"`
	Problem string            `json:"problem"` // why it is not passing
}

// Register adds a service, or replaces the one with its id. The service belongs to the node at the client's first
// address, which checks it. So Register, Deregister and Report ask no other node.
func (c *Client) Register(ctx context.Context, service Service) error {
	_, err := c.register(ctx, service.instance(), request{json: service.wire()})
	return err
}

// Deregister removes a service, and reports whether it was there. An empty id stands for the name.
func (c *Client) Deregister(ctx context.Context, name, id string) (bool, error) {
	_, err := c.sendForInstance(ctx, c.knownInstance(name, id), request{method: http.MethodDelete}, url.Values{})
	return wasThere(err)
}

var reportRoutes = map[Status]string{Passing: "/pass", Warning: "/warn", Critical: "/fail"}

// Report tells the status of a service that has one check with a TTL. An empty id stands for the name.
func (c *Client) Report(ctx context.Context, name, id string, status Status, note string) error {
	route, ok := reportRoutes[status]
	if !ok {
		return newError(ErrInvalid, NotApplied, "status %q: expected passing, warning or critical", status)
	}
	r := request{method: http.MethodPost, target: route}
	_, err := c.sendForInstance(ctx, c.knownInstance(name, id), r, url.Values{"note": {note}})
	return err
}

// Find returns the instances of a service that are well and have all these tags, by node and then by id.
func (c *Client) Find(ctx context.Context, name string, tags ...string) ([]Instance, error) {
	return c.find(ctx, name, tags, true)
}

// FindAll is [Client.Find] with the instances that are not well, too.
func (c *Client) FindAll(ctx context.Context, name string, tags ...string) ([]Instance, error) {
	return c.find(ctx, name, tags, false)
}

func (c *Client) find(ctx context.Context, name string, tags []string, passing bool) ([]Instance, error) {
	if name == "" {
		return nil, newError(ErrInvalid, NoChange, "a service needs a name")
	}
	var told struct{ Instances []Instance }
	query := url.Values{"passing": {strconv.FormatBool(passing)}, "tag": tags}
	_, err := c.calls.get(ctx, withQuery("/v1/services/"+segment(name), query), &told)
	return told.Instances, err
}

// An instanceRef names an instance, and says which addresses take its requests.
type instanceRef struct {
	name, id    string
	clusterWide bool
}

func (i instanceRef) path() string { return "/v1/services/" + segment(i.name) + "/" + segment(i.id) }

func (s Service) instance() instanceRef { return instanceRef{s.Name, or(s.ID, s.Name), s.ClusterWide} }

// wire returns the body of a registration.
func (s Service) wire() any {
	body := struct {
		Service
		Checks []wireCheck `json:"checks,omitempty"`
	}{Service: s}
	for _, check := range s.Checks {
		body.Checks = append(body.Checks, wireCheck{
			check, wireDuration(check.TTL), wireDuration(check.Interval), wireDuration(check.Timeout),
			wireDuration(check.DeregisterAfter),
		})
	}
	return body
}

// knownInstance is cluster-wide if this client has registered it so.
func (c *Client) knownInstance(name, id string) instanceRef {
	instance := instanceRef{name: name, id: or(id, name)}
	instance.clusterWide = c.clusterWide.Has(instance.path())
	return instance
}

// register sends a registration, and remembers which addresses take the later requests of the instance.
func (c *Client) register(ctx context.Context, instance instanceRef, r request) (*response, error) {
	r.method = http.MethodPut
	in, err := c.sendForInstance(ctx, instance, r, url.Values{})
	if instance.clusterWide && (err == nil || details(err).Outcome == Unknown) {
		c.clusterWide.Add(instance.path())
	} else if err == nil {
		c.clusterWide.Remove(instance.path())
	}
	return in, err
}

// sendForInstance puts the path of the instance before the request's target.
func (c *Client) sendForInstance(ctx context.Context, to instanceRef, r request, query url.Values) (*response, error) {
	if to.name == "" {
		return nil, newError(ErrInvalid, NotApplied, "a service needs a name")
	}
	r.target = withQuery(to.path()+r.target, query)
	if to.clusterWide {
		return c.calls.send(ctx, r)
	}
	return c.home.send(ctx, r)
}
