// Package blackbox tests the client through its exported API alone, without a daemon.
package blackbox

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"clusterkit"
	"clusterkit/internal/expect"
)

// echoToken responds to every request with its Authorization header.
func echoToken(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-ClusterKit-Index", "1")
	w.Write([]byte(r.Header.Get("Authorization")))
}

func expectMessage(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Fatalf("got the error %v, wanted one with %q", err, part)
	}
}

func TestSaysWhatIsWrongWithAnAddressAndShowsNoSecret(t *testing.T) {
	for given, why := range map[string]string{
		"": ";", "node": ";", "node:0": ";", "node:65536": ";", "::1": ";", "a:1,b:2": ";", "http://": ";",
		"node:1/path":              ": a path needs",
		"ftp://node:1":             ": its scheme",
		"node :1":                  ": it has a space",
		"https://ann:secret@node":  ": it has a user",
		"https://ann:secret/?@n":   ": it has a user",
		"https://node/?t=secret":   ": it has a query",
		"https://node:8080#secret": ": it has a fragment",
	} {
		_, err := clusterkit.NewClient(clusterkit.Config{Addresses: []string{given}})
		expect.Error(t, err, clusterkit.ErrInvalid)
		expectMessage(t, err, "is not an address"+why)
		expect.Equal(t, strings.Contains(err.Error(), "secret"), false)
	}
}

func TestTakesTokensAsPeopleSaveThem(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(echoToken))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "token")
	for text, isToken := range map[string]bool{
		"ck.a.b": true, "\uFEFF ck.a.b\r\n": true,
		"\n": false, "ck.a.b\nck.a.b": false, "ck.a.bü": false, "ck.a.b" + strings.Repeat(" ", 9000) + "x": false,
	} {
		expect.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		for place, config := range map[string]clusterkit.Config{file: {TokenFile: file}, "Config.Token": {Token: text}} {
			config.Addresses = []string{server.URL}
			if client, err := clusterkit.NewClient(config); isToken {
				expect.NoError(t, err)
				expect.Equal(t, string(expect.Must(client.Get(context.Background(), "k")).Data), "Bearer ck.a.b")
				client.Close()
			} else {
				expect.Equal(t, errors.Unwrap(err).Error(), place+" holds no token: expected one word, as the node has told it")
			}
		}
	}
}

func TestRefusesAConfigThatCannotWork(t *testing.T) {
	node := []string{"node:1"}
	for why, config := range map[string]clusterkit.Config{
		"needs the address":    {},
		"Timeout is -1ns":      {Addresses: node, Timeout: -1},
		"give one of them":     {Addresses: node, Token: "a", TokenFile: "b"},
		"belong together":      {Addresses: node, Key: "a"},
		"missing.pem":          {Addresses: node, Authorities: "missing.pem"},
		"holds no certificate": {Addresses: node, Authorities: os.DevNull},
	} {
		expectMessage(t, expect.ErrorOf(clusterkit.NewClient(config)), why)
	}
}

func TestReadsTheVariablesOfTheCommand(t *testing.T) {
	for name, value := range map[string]string{
		"ADDRESS": "a:1, b:2", "TOKEN": "t", "TOKEN_FILE": "f", "AUTHORITIES": "a", "CERTIFICATE": "c", "KEY": "k",
	} {
		t.Setenv("CLUSTERKIT_"+name, value)
	}
	expect.Equal(t, clusterkit.ConfigFromEnv(), clusterkit.Config{
		Addresses: []string{"a:1", "b:2"}, Token: "t", Authorities: "a", Certificate: "c", Key: "k",
	})
	t.Setenv("CLUSTERKIT_TOKEN", "")
	expect.Equal(t, clusterkit.ConfigFromEnv().TokenFile, "f")
}

func TestSpeaksTLSAsAGivenConfigurationSays(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(echoToken))
	defer server.Close()
	trusting := server.Client().Transport.(*http.Transport).TLSClientConfig
	client := expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{server.Listener.Addr().String()}, TLS: trusting, Token: "t"}))
	expect.Equal(t, string(expect.Must(client.Get(context.Background(), "k")).Data), "Bearer t")
	client.Close()
	expect.NoGoroutinesLeft(t)
}
