// Package clusterkit is the client of a ClusterKit cluster, whose nodes are processes of the daemon clusterkitd.
//
// A [Client] reads and writes replicated values, watches them, takes locks, registers and finds services, joins
// groups, and knows the owners of every key. It asks the first of its addresses until that node fails, and then
// the next one. A change that gets no response is sent again, and is applied once.
//
// A [ClusterKit] is for a program that keeps its own data beside one node. It has the methods and hooks of the
// Go library that this project follows: which partitions are mine, and when do I have to copy one?
//
// # Errors
//
// A call that fails returns an [*Error]. Test its code with [errors.Is], and read its [Outcome] with [errors.As]:
// after a lost response a change may have been applied although the call has failed.
//
// # Goroutines
//
// All types are safe for concurrent use. [Client.Close] and [ClusterKit.Stop] end all goroutines of the package.
package clusterkit
