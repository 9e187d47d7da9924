// Package instanceid derives the default ID of a cluster-wide instance. All clients and the CLI derive the same one.
package instanceid

import (
	"crypto/md5"
	"fmt"
	"os"
	"strings"
)

const (
	maxIDBytes            = 128
	maxNameBytesInShortID = 104 // The rest is for a hash of 16 digits and the port.
)

// Derive returns NAME@HOST:PORT. This machine's name replaces a wildcard address, and a hash replaces the host of
// an ID that would be too long.
func Derive(name, host string, port int) string {
	if host == "0.0.0.0" || host == "::" || host == "[::]" { // All machines share these addresses.
		if own, err := os.Hostname(); err == nil {
			host = own
		}
	}
	whole := fmt.Sprintf("%s@%s:%d", name, host, port)
	if len(whole) <= maxIDBytes {
		return whole
	}
	if len(name) > maxNameBytesInShortID {
		name = strings.ToValidUTF8(name[:maxNameBytesInShortID], "")
	}
	hash := md5.Sum([]byte(whole))
	return fmt.Sprintf("%s@%x:%d", name, hash[:8], port)
}
