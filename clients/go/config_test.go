package clusterkit

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"clusterkit/internal/address"
	"clusterkit/internal/expect"
)

func TestTakesAddressesAsPeopleTypeThem(t *testing.T) {
	for given, base := range map[string]string{
		"node:8080":               "http://node:8080",
		"node:8080/":              "http://node:8080",
		":8080":                   "http://127.0.0.1:8080",
		"[::1]:8080":              "http://[::1]:8080",
		"::1:8080":                "http://[::1]:8080",
		"[fe80::1%lo]:8080":       "http://[fe80::1%25lo]:8080",
		"http://node:":            "http://node",
		"HTTPS://node":            "https://node",
		"http://[::1]/a/b%20c@//": "http://[::1]/a/b%20c@",
	} {
		expect.Equal(t, expect.Must(address.BaseURL(given, false)), base)
	}
	expect.Equal(t, expect.Must(address.BaseURL("node:1", true)), "https://node:1")
	expect.Equal(t, expect.Must(address.BaseURL("http://node:1", true)), "http://node:1")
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
		_, err := NewClient(Config{Addresses: []string{given}})
		expect.Error(t, err, ErrInvalid)
		expectText(t, err.Error(), "is not an address"+why)
		expect.Equal(t, strings.Contains(err.Error(), "secret"), false)
	}
}

func TestTakesTokensAsPeopleSaveThem(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	for text, isToken := range map[string]bool{
		"ck.a.b": true, "\uFEFF ck.a.b\r\n": true,
		"\n": false, "ck.a.b\nck.a.b": false, "ck.a.bü": false, "ck.a.b" + strings.Repeat(" ", 9000) + "x": false,
	} {
		expect.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		for place, config := range map[string]Config{file: {TokenFile: file}, "Config.Token": {Token: text}} {
			if access, err := newAccess(config); isToken {
				expect.NoError(t, err)
				expect.Equal(t, expect.Must(access.token()), "ck.a.b")
			} else {
				expect.Equal(t, err.Error(), place+" holds no token: expected one word, as the node has told it")
			}
		}
	}
}

func TestRefusesAConfigThatCannotWork(t *testing.T) {
	node := []string{"node:1"}
	for why, config := range map[string]Config{
		"needs the address":    {},
		"Timeout is -1ns":      {Addresses: node, Timeout: -1},
		"give one of them":     {Addresses: node, Token: "a", TokenFile: "b"},
		"belong together":      {Addresses: node, Key: "a"},
		"missing.pem":          {Addresses: node, Authorities: "missing.pem"},
		"holds no certificate": {Addresses: node, Authorities: os.DevNull},
	} {
		expectText(t, expect.ErrorOf(NewClient(config)).Error(), why)
	}
}

func TestReadsTheVariablesOfTheCommand(t *testing.T) {
	for name, value := range map[string]string{
		"ADDRESS": "a:1, b:2", "TOKEN": "t", "TOKEN_FILE": "f", "AUTHORITIES": "a", "CERTIFICATE": "c", "KEY": "k",
	} {
		t.Setenv("CLUSTERKIT_"+name, value)
	}
	expect.Equal(t, ConfigFromEnv(), Config{
		Addresses: []string{"a:1", "b:2"}, Token: "t", Authorities: "a", Certificate: "c", Key: "k",
	})
	t.Setenv("CLUSTERKIT_TOKEN", "")
	expect.Equal(t, ConfigFromEnv().TokenFile, "f")
}

func TestSpeaksTLSAsAGivenConfigurationSays(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(indexHeader, "1")
		w.Write([]byte(r.Header.Get("Authorization")))
	}))
	defer server.Close()
	trusting := server.Client().Transport.(*http.Transport).TLSClientConfig
	client := expect.Must(NewClient(Config{Addresses: []string{server.Listener.Addr().String()}, TLS: trusting, Token: "t"}))
	expect.Equal(t, string(expect.Must(client.Get(background, "k")).Data), "Bearer t")
	client.Close()
	expect.NoGoroutinesLeft(t)
}
