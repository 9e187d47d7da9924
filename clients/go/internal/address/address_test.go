package address

import (
	"testing"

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
		expect.Equal(t, expect.Must(BaseURL(given, false)), base)
	}
	expect.Equal(t, expect.Must(BaseURL("node:1", true)), "https://node:1")
	expect.Equal(t, expect.Must(BaseURL("http://node:1", true)), "http://node:1")
}
