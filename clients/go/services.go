package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"clusterkit/internal/instanceid"
)

// A Status is the health of a service instance or of a check.
type Status string

// An instance has the worst status of its checks. [Client.Find] and [Client.WatchService] return only passing
// instances.
const (
	Passing  Status = "passing"
	Warning  Status = "warning"
	Critical Status = "critical"
)

// A Service describes an instance that a program registers. Only Name is required.
type Service struct {
	Name string `json:"-"`
	// ID identifies the instance, and must be unique on its node. The default is Name, or with ClusterWide
	// "NAME@ADDRESS:PORT".
	ID string `json:"-"`
	// Address is a host without a port. The default is the node's host.
	Address string            `json:"address,omitempty"`
	Port    int               `json:"port,omitempty"`
	Tags    []string          `json:"tags,omitempty"`
	Meta    map[string]string `json:"meta,omitempty"`
	// Checks decide the status of the instance. An instance without checks is passing.
	Checks []Check `json:"-"`

	// ClusterWide makes the ID unique in the cluster, so that any node accepts the requests of the instance.
	// The client then uses all of its addresses, which may be those of load balancers; [Client.Register] has
	// the exception. It requires Address.
	ClusterWide bool `json:"cluster_wide,omitempty"`
}

// A Check is a health check of a service instance. Set exactly one of TTL, HTTP, TCP, GRPC and Script.
// docs/develop/discovery.md has the details and the defaults.
type Check struct {
	// TTL makes the check critical unless the program calls [Client.Report] at least this often.
	TTL time.Duration `json:"-"`
	// HTTP is a URL that must respond with a 2xx status.
	HTTP string `json:"http,omitempty"`
	// TCP is a host:port that must accept a connection.
	TCP string `json:"tcp,omitempty"`
	// GRPC is the host:port or host:port/service of a gRPC health service.
	GRPC string `json:"grpc,omitempty"`
	// Script has the absolute path of a program that must exit with 0, and its arguments.
	Script []string `json:"script,omitempty"`

	// ID must be unique on the node, which derives a default from the instance's ID. Name and Notes are for
	// operators.
	ID    string `json:"id,omitempty"`
	Name  string `json:"name,omitempty"`
	Notes string `json:"notes,omitempty"`
	// Status applies until the first result. The default is [Critical].
	Status Status `json:"status,omitempty"`

	// Interval is the time between two runs, and Timeout limits each run. Both default to 10 s.
	Interval time.Duration `json:"-"`
	Timeout  time.Duration `json:"-"`
	// DeregisterAfter removes the instance when the check has been critical for this long.
	DeregisterAfter time.Duration `json:"-"`

	// Method, Headers, Body and NoRedirects describe the request of an HTTP check.
	Method      string            `json:"method,omitempty"`
	Headers     map[string]string `json:"headers,omitempty"`
	Body        string            `json:"body,omitempty"`
	NoRedirects bool              `json:"no_redirects,omitempty"`

	// TLS makes a TCP or GRPC check use TLS.
	TLS bool `json:"tls,omitempty"`
	// ServerName is the name that the server's certificate must have. AnyCertificate disables the
	// verification.
	ServerName     string `json:"server_name,omitempty"`
	AnyCertificate bool   `json:"any_certificate,omitempty"`

	// These three thresholds are the numbers of consecutive results that change the status.
	SuccessesBeforePassing int `json:"successes_before_passing,omitempty"`
	FailuresBeforeWarning  int `json:"failures_before_warning,omitempty"`
	FailuresBeforeCritical int `json:"failures_before_critical,omitempty"`
	// OutputBytes limits how much of the check's output is kept.
	OutputBytes int `json:"output_bytes,omitempty"`
}

type wireCheck struct {
	Check
	TTL             wireDuration `json:"ttl,omitempty"`
	Interval        wireDuration `json:"interval,omitempty"`
	Timeout         wireDuration `json:"timeout,omitempty"`
	DeregisterAfter wireDuration `json:"deregister_after,omitempty"`
}

// An Instance is a registered instance of a service, as [Client.Find] and [ServiceWatch] return it.
type Instance struct {
	// Name is the name of the service.
	Name string `json:"service"`
	ID   string `json:"id"`
	// Node is the ID of the node that runs the instance's checks.
	Node string `json:"node"`
	// Address is a host without a port.
	Address string            `json:"address"`
	Port    int               `json:"port"`
	Tags    []string          `json:"tags"`
	Meta    map[string]string `json:"meta"`
	Status  Status            `json:"status"`
	// Problem says why the instance is not passing, or is empty.
	Problem string `json:"problem"`
}

// Register adds an instance, or replaces the one with the same ID. It does not keep the instance registered;
// [Client.NewRegistration] does. Register fails with [ErrInvalid] for an invalid service or check, and with
// the code "conflict" if the ID belongs to another service.
//
// The instance belongs to the node at the client's first address, which runs its checks. Register, Deregister
// and Report therefore use only that address, unless this client has registered the instance as cluster-wide.
// The client remembers the 10,000 cluster-wide instances that it has used most recently.
//
// A cluster-wide instance with a check other than a TTL check is still registered only at the first address,
// because another node may be unable to run that check. Deregister and Report use all addresses for it.
func (c *Client) Register(ctx context.Context, service Service) error {
	_, err := c.register(ctx, service.instance(), request{json: service.wire()})
	return err
}

// Deregister removes an instance, and reports whether it existed. An empty id means the instance that this
// client has last registered without an ID. [Client.Register] describes which addresses it uses.
func (c *Client) Deregister(ctx context.Context, name, id string) (bool, error) {
	_, err := c.sendForInstance(ctx, c.knownInstance(name, id), request{method: http.MethodDelete}, url.Values{})
	return wasThere(err)
}

var reportRoutes = map[Status]string{Passing: "/pass", Warning: "/warn", Critical: "/fail"}

// Report sets the status of an instance's TTL check, and restarts the TTL. The note is for operators, and is
// cut to 2 KiB. An empty id means the same as for [Client.Deregister]. Report fails with [ErrNotFound] if the
// instance is not registered, and with [ErrInvalid] for an unknown status, or unless the instance has exactly
// one TTL check.
func (c *Client) Report(ctx context.Context, name, id string, status Status, note string) error {
	route, ok := reportRoutes[status]
	if !ok {
		return newError(ErrInvalid, NotApplied, "status %q: expected passing, warning or critical", status)
	}
	r := request{method: http.MethodPost, target: route, isRepeatable: true}
	_, err := c.sendForInstance(ctx, c.knownInstance(name, id), r, url.Values{"note": {cutNote(note)}})
	return err
}

// Find returns the passing instances of a service that have all of these tags, ordered by node and then by
// ID. An unknown service has none. Find reads one node's state, so it needs no quorum. It fails with
// [ErrInvalid] if name is empty.
func (c *Client) Find(ctx context.Context, name string, tags ...string) ([]Instance, error) {
	return c.find(ctx, name, tags, true)
}

// FindAll is like [Client.Find], but also returns the instances that are not passing.
func (c *Client) FindAll(ctx context.Context, name string, tags ...string) ([]Instance, error) {
	return c.find(ctx, name, tags, false)
}

func (c *Client) find(ctx context.Context, name string, tags []string, passing bool) ([]Instance, error) {
	if name == "" {
		return nil, newError(ErrInvalid, NoChange, "a service needs a name")
	}
	var found struct{ Instances []Instance }
	query := url.Values{"passing": {strconv.FormatBool(passing)}, "tag": tags}
	target := withQuery("/v1/services/"+segment(name), query)
	_, err := c.calls.send(ctx, request{method: http.MethodGet, target: target, into: &found, acceptsGzip: true})
	return found.Instances, err
}

// An instanceRef names an instance, and says which addresses take its requests.
type instanceRef struct {
	name, id     string
	clusterWide  bool
	hasDerivedID bool // It is cluster-wide, and the program has given it no ID.
	isProbed     bool // It has a check other than a TTL check, which perhaps only the first node can run.
}

func (i instanceRef) path() string { return "/v1/services/" + segment(i.name) + "/" + segment(i.id) }

func (s Service) instance() instanceRef {
	instance := instanceRef{name: s.Name, id: or(s.ID, s.Name), clusterWide: s.ClusterWide}
	if s.ClusterWide && s.ID == "" {
		instance.id, instance.hasDerivedID = instanceid.Derive(s.Name, s.Address, s.Port), true
	}
	for _, check := range s.Checks {
		instance.isProbed = instance.isProbed || check.TTL == 0
	}
	return instance
}

// heartbeatID returns the ID of a registration's TTL check. It has the address and the port, so that the
// reports of one program do not keep the instance of another one passing.
func (s Service) heartbeatID() string {
	const maxAddressBytes = 100 // The ID of a check has at most 256 bytes.
	instance := s.instance()
	if instance.hasDerivedID {
		return "heartbeat:" + instance.id
	}
	return "heartbeat:" + instance.id + "@" + cutText(s.Address, maxAddressBytes) + ":" + strconv.Itoa(s.Port)
}

// cutNote returns what a report sends in its URL. Escaped, that takes up to 6 KiB, which leaves space for the
// longest names and IDs in the request line of 8 KiB that nginx accepts by default.
func cutNote(note string) string { return cutText(note, 2048) }

// cutText returns valid UTF-8 of at most maxBytes.
func cutText(text string, maxBytes int) string {
	if len(text) > maxBytes {
		text = text[:maxBytes]
	}
	return strings.ToValidUTF8(text, "")
}

// checkDuration refuses a duration that nodes do not allow in a check. Their error would not name the value.
func checkDuration(name string, d time.Duration) error {
	if d != 0 && (d < 10*time.Millisecond || d > 365*24*time.Hour) {
		return newError(ErrInvalid, NotApplied, "%s is %v: expected 10ms to a year, or 0 for the default", name, d)
	}
	return nil
}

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
	if registered, found := c.clusterWide.Get(instance.path()); found {
		instance.id, instance.clusterWide = registered, true
	}
	return instance
}

// register sends a registration, and remembers which addresses take the later requests of the instance.
func (c *Client) register(ctx context.Context, instance instanceRef, r request) (*response, error) {
	r.method = http.MethodPut
	in, err := c.sendForInstance(ctx, instance, r, url.Values{})
	if instance.clusterWide && (err == nil || details(err).Outcome == Unknown) {
		c.clusterWide.Set(instance.path(), instance.id)
		if instance.hasDerivedID {
			c.clusterWide.Set(instanceRef{name: instance.name, id: instance.name}.path(), instance.id)
		}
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
	if isRegistration := r.method == http.MethodPut; to.clusterWide && !(isRegistration && to.isProbed) {
		return c.calls.send(ctx, r)
	}
	return c.home.send(ctx, r)
}
