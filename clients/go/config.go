package clusterkit

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"clusterkit/internal/tokenfile"
)

// A Config has the addresses of the nodes, and the credentials and limits of a client. Only Addresses is
// required.
type Config struct {
	// Addresses has "host:port" or "http(s)://host[:port][/path]" for one or more nodes. The client uses the
	// first address until it fails, and then the next. Without FollowMembers, it uses no other address.
	Addresses []string
	// Timeout limits each call, including its retries. A context can only shorten it. The default is 10 s.
	Timeout time.Duration

	// Token authenticates the client. Alternatively, TokenFile names a file with the token, which is read for
	// each request. Calls, streams, locks and workers continue when the file gets a new token. If the nodes
	// revoke the file's token, they fail with [ErrUnauthorized] after waiting 5 s for a new one.
	Token, TokenFile string
	// Authorities names a PEM file with the CAs that may sign the nodes' certificates. The default is the
	// system's CAs.
	Authorities string
	// Certificate and Key name the PEM files of the client's own certificate.
	Certificate, Key string
	// TLS is an alternative to the three PEM files, which are read for each new connection.
	//
	// If any of these four fields is set, or an address begins with https://, addresses without a scheme use
	// TLS.
	TLS *tls.Config

	// ErrorLog receives the errors of background work, which no call can return. The default is the standard
	// logger.
	ErrorLog *log.Logger

	// ClusterID is the ID that "clusterkit status" shows. Nodes of other clusters refuse the client with
	// [ErrWrongCluster]. The default is the first cluster that responds. With "any", the client uses
	// whichever cluster is at its addresses.
	ClusterID string
	// FollowMembers adds the addresses that the cluster's members advertise, so that the client keeps working
	// when all nodes are replaced. Leave it off if the nodes can only be reached through a proxy.
	FollowMembers bool

	// AllowStalePrimary lets the node at the first address remain the primary while it or this client is cut off,
	// and while the cluster has no quorum, although another node may have taken over. That suits a cache, which
	// prefers a stale response to none.
	AllowStalePrimary bool
	// MaxAge is the maximum age of the partition map, from 1 s to 24 h, and zero sets no limit. It bounds how stale
	// a replica's reads can be. While the map may lag behind the cluster by more, [Client.Owners] fails with [ErrStaleMap], and
	// [ClusterKit.IsPrimary] and [ClusterKit.IsReplica] return false. That happens when the client or all its
	// nodes are cut off, and when the cluster has no quorum.
	MaxAge time.Duration
	// OnStale is called with true when the map exceeds MaxAge, and with false when it is current again. The
	// calls never overlap, and begin with the first map.
	OnStale func(stale bool)
}

// ConfigFromEnv returns the configuration in the CLI's environment variables: CLUSTERKIT_ADDRESS, which may
// be a comma-separated list, CLUSTERKIT_TOKEN or else CLUSTERKIT_TOKEN_FILE, CLUSTERKIT_AUTHORITIES,
// CLUSTERKIT_CERTIFICATE, CLUSTERKIT_KEY and CLUSTERKIT_CLUSTER_ID. The default address is 127.0.0.1:8080.
// [NewClient] validates the result.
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

// access is what a client shows to the nodes, and what it wants to see of them.
type access struct {
	config Config
	file   *tokenfile.File // It is nil unless the token may change.
}

// newAccess reads every file once, so that a useless one is refused at the start.
func newAccess(config Config) (access, error) {
	var err error
	switch {
	case config.Token != "" && config.TokenFile != "":
		err = errors.New("a token and a file with a token: give one of them")
	case (config.Certificate == "") != (config.Key == ""):
		err = errors.New("a certificate and its key belong together")
	case config.TLS != nil && (config.Authorities != "" || config.Certificate != ""):
		err = errors.New("Config.TLS has its own CAs and certificate: load them there")
	case config.Token != "":
		config.Token, err = tokenfile.Parse(config.Token, "Config.Token")
	case config.TokenFile != "":
		config.Token, err = tokenfile.Read(config.TokenFile)
		if found, statErr := os.Stat(config.TokenFile); statErr == nil && !found.Mode().IsRegular() {
			config.TokenFile = "" // a pipe can be read once
		}
	}
	if err != nil {
		return access{}, err
	}
	config.TLS = config.TLS.Clone()
	made := access{config: config}
	if config.TokenFile != "" {
		made.file = tokenfile.New(config.TokenFile)
	}
	_, err = made.tlsConfig()
	return made, err
}

// tlsConfig returns a new configuration, with the files as they are now.
func (a access) tlsConfig() (*tls.Config, error) {
	if a.config.TLS != nil {
		return a.config.TLS.Clone(), nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if a.config.Authorities != "" {
		pem, err := os.ReadFile(a.config.Authorities)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s holds no certificate in PEM", a.config.Authorities)
		}
	}
	if a.config.Certificate != "" {
		own, err := tls.LoadX509KeyPair(a.config.Certificate, a.config.Key)
		if err != nil {
			return nil, fmt.Errorf("%s with the key %s: %w", a.config.Certificate, a.config.Key, err)
		}
		// With Certificates, Go would leave out one whose issuer the node does not name.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil }
	}
	return config, nil
}
