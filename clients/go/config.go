package clusterkit

import (
	"crypto/tls"
	"log"
	"os"
	"strings"
	"time"
)

// Config says where the nodes are, and how a client authenticates. Only Addresses is required.
type Config struct {
	// Addresses are "host:port" or "http(s)://host[:port][/path]" of one or more nodes. The client asks the
	// first one until it fails, then the next, and without FollowMembers never any other.
	Addresses []string
	// Timeout limits each call with all its repetitions. A context can only shorten it. The default is 10 s.
	Timeout time.Duration

	// Token identifies the client. TokenFile holds it instead, and is read for each request.
	Token, TokenFile string
	// Authorities is a PEM file with the certificates that may sign those of the nodes. Without it the
	// authorities of the system count.
	Authorities string
	// Certificate and Key are the PEM files of the client's own certificate.
	Certificate, Key string
	// TLS stands in place of the three PEM files, which are read for each new connection.
	//
	// With any of the four, or with one address that begins with https://, addresses without a scheme use TLS.
	TLS *tls.Config

	// ErrorLog gets the errors that no call can return. The default is the standard logger.
	ErrorLog *log.Logger

	// ClusterID is the id that "clusterkit status" shows. Nodes of other clusters refuse the client with
	// [ErrWrongCluster]. The default is the first cluster that responds. With "any", the client uses whichever
	// cluster is at its addresses.
	ClusterID string
	// FollowMembers adds the addresses that the cluster's members advertise, so that the client keeps working when
	// all nodes are replaced. Leave it off if the nodes can only be reached through a proxy.
	FollowMembers bool

	// MaxAge is the maximum age of the partition map, from 1 s to 24 h; 2 s is recommended, and zero sets no limit.
	// While the map may lag behind the cluster by more, [Client.Owners] fails with [ErrStaleMap], and
	// [ClusterKit.IsPrimary] and [ClusterKit.IsReplica] return false. That happens when the client or all its nodes
	// are cut off, and when the cluster has no quorum.
	MaxAge time.Duration
	// OnStale is called with true when the map exceeds MaxAge, and with false when it is current again. The calls
	// come from one goroutine, which begins with the first map.
	OnStale func(stale bool)
}

// ConfigFromEnv reads the variables of the command clusterkit: CLUSTERKIT_ADDRESS, which may name several nodes
// with commas between them, CLUSTERKIT_TOKEN or else CLUSTERKIT_TOKEN_FILE, CLUSTERKIT_AUTHORITIES,
// CLUSTERKIT_CERTIFICATE, CLUSTERKIT_KEY and CLUSTERKIT_CLUSTER_ID. The default address is 127.0.0.1:8080.
func ConfigFromEnv() Config {
	addresses := strings.Fields(strings.ReplaceAll(os.Getenv("CLUSTERKIT_ADDRESS"), ",", " "))
	if len(addresses) == 0 {
		addresses = []string{"127.0.0.1:8080"}
	}
	config := Config{
		Addresses:   addresses,
		Token:       os.Getenv("CLUSTERKIT_TOKEN"),
		Authorities: os.Getenv("CLUSTERKIT_AUTHORITIES"),
		Certificate: os.Getenv("CLUSTERKIT_CERTIFICATE"),
		Key:         os.Getenv("CLUSTERKIT_KEY"),
		ClusterID:   os.Getenv("CLUSTERKIT_CLUSTER_ID"),
	}
	if config.Token == "" {
		config.TokenFile = os.Getenv("CLUSTERKIT_TOKEN_FILE")
	}
	return config
}

func (c Config) usesTLS() bool {
	for _, address := range c.Addresses {
		if strings.HasPrefix(strings.ToLower(address), "https://") {
			return true
		}
	}
	return c.TLS != nil || c.Authorities != "" || c.Certificate != ""
}

// or returns value, or fallback in place of the zero value.
func or[T comparable](value, fallback T) T {
	var zero T
	if value == zero {
		return fallback
	}
	return value
}
