package clusterkit

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

const (
	longestToken     = 4096
	longestTokenFile = 8192
)

// access is what a client shows to the nodes, and what it wants to see of them.
type access struct{ config Config }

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
		config.Token, err = tokenIn(config.Token, "Config.Token")
	case config.TokenFile != "":
		config.Token, err = readToken(config.TokenFile)
		if found, statErr := os.Stat(config.TokenFile); statErr == nil && !found.Mode().IsRegular() {
			config.TokenFile = "" // a pipe can be read once
		}
	}
	if err != nil {
		return access{}, err
	}
	config.TLS = config.TLS.Clone()
	_, err = access{config}.tlsConfig()
	return access{config}, err
}

// token is empty for a client that has none.
func (a access) token() (string, error) {
	if a.config.TokenFile == "" {
		return a.config.Token, nil
	}
	return readToken(a.config.TokenFile)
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

func readToken(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, longestTokenFile+1))
	if err != nil {
		return "", err
	}
	if len(text) > longestTokenFile {
		text = nil
	}
	return tokenIn(string(text), name)
}

// tokenIn drops a byte order mark and white space. Its error names the place, and never shows the text.
func tokenIn(text, place string) (string, error) {
	token := strings.Trim(strings.TrimPrefix(text, "\uFEFF"), " \t\r\n\v\f")
	if token == "" || len(token) > longestToken || !isVisibleASCII(token) {
		return "", fmt.Errorf("%s holds no token: expected one word, as the node has told it", place)
	}
	return token, nil
}
