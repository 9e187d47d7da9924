// Package address validates the addresses of nodes and turns them into URLs. Its functions are pure.
package address

import (
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"strconv"
	"strings"
)

// BaseURL turns the address of a node into what goes before each route, such as "https://host:8080/path".
// Its errors show neither a password nor a query.
func BaseURL(address string, usesTLS bool) (string, error) {
	scheme, rest, hasScheme := strings.Cut(address, "://")
	if !hasScheme {
		scheme, rest = "http", address
		if usesTLS {
			scheme = "https"
		}
	}
	scheme = strings.ToLower(scheme)
	host, path, _ := strings.Cut(rest, "/")
	path = strings.TrimRight("/"+path, "/")
	parsed, err := url.Parse(scheme + "://" + hostInURL(host) + path)
	isServer := err == nil && isHostAndPort(parsed, hasScheme)

	shown, query := address, strings.IndexAny(address, "?#")
	if query >= 0 {
		shown = address[:query+1] + "..."
	}
	switch at := strings.LastIndex(address, "@"); {
	case strings.Contains(host, "@") || at >= 0 && !isServer:
		shown = address[at:]
		return "", noAddress("..."+shown[:strings.IndexAny(shown+"?", "?#")], ": it has a user")
	case query >= 0 && address[query] == '?':
		return "", noAddress(shown, ": it has a query")
	case query >= 0:
		return "", noAddress(shown, ": it has a fragment")
	case !IsVisibleASCII(address):
		return "", noAddress(shown, ": it has a space, or a character that is not printable ASCII")
	case scheme != "http" && scheme != "https":
		return "", noAddress(shown, ": its scheme is neither http nor https")
	case !isServer:
		return "", noAddress(shown, "")
	case !hasScheme && path != "":
		return "", noAddress(shown, ": a path needs http:// or https:// before the host")
	}
	parsed.Host = strings.TrimSuffix(parsed.Host, ":")
	if parsed.Hostname() == "" {
		parsed.Host = "127.0.0.1:" + parsed.Port()
	}
	return parsed.String(), nil
}

// hostInURL gives an IPv6 address with a port the brackets, and its zone the encoding, that a URL needs.
func hostInURL(host string) string {
	if colon := strings.LastIndex(host, ":"); colon >= 0 && colon < len(host)-1 {
		if ip, err := netip.ParseAddr(host[:colon]); err == nil && ip.Is6() {
			host = "[" + host[:colon] + "]" + host[colon:]
		}
	}
	if strings.HasPrefix(host, "[") && !strings.Contains(host, "%25") {
		return strings.Replace(host, "%", "%25", 1)
	}
	return host
}

func isHostAndPort(parsed *url.URL, hasDefaultPort bool) bool {
	name := parsed.Hostname()
	if strings.ContainsAny(name, "[],") || strings.Contains(name, ":") != strings.HasPrefix(parsed.Host, "[") {
		return false
	}
	if parsed.Port() == "" {
		return hasDefaultPort && name != ""
	}
	port, err := strconv.ParseUint(parsed.Port(), 10, 16)
	return err == nil && port > 0
}

func noAddress(shown, why string) error {
	return fmt.Errorf("%q is not an address%s; it should look like 127.0.0.1:8080 or https://host/path", shown, why)
}

// IsVisibleASCII reports whether text has only printable ASCII characters other than the space.
func IsVisibleASCII(text string) bool {
	return strings.IndexFunc(text, func(r rune) bool { return r <= ' ' || r > '~' }) < 0
}

// LeavesPrefix reports whether a proxy that normalizes the target would choose another backend, which
// would then get the token.
func LeavesPrefix(base, target string) bool {
	encoded, _, _ := strings.Cut(target, "?")
	decoded, err := url.PathUnescape(encoded)
	return strings.Count(base, "/") > 2 && err == nil && strings.HasPrefix(path.Clean("."+decoded)+"/", "../")
}
