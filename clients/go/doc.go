// Package clusterkit is the Go client for a ClusterKit cluster, whose nodes run the daemon clusterkitd.
//
// A [Client] reads, writes and watches keys, acquires locks, joins worker groups, and looks up the owners of
// keys. A service registers itself with [Client.NewRegistration], follows its peers with
// [Client.WatchService], and elects a leader with [Client.NewElection].
//
// A [ClusterKit] is for a program that keeps its own data next to one node. It tells the program which
// partitions that node owns, and calls hooks when a partition must be copied.
//
// # Errors
//
// A call that fails returns an [*Error]. Test its code with [errors.Is]. Besides the errors that its own
// documentation names, every call that sends a request can fail with these:
//
//   - [ErrUnreachable] or [ErrNoLeader], if no node responds or the cluster has no quorum for Config.Timeout.
//   - [ErrUnauthorized] or [ErrForbidden], if the cluster refuses the token.
//   - [ErrCanceled] when the context ends, and [ErrClosed] when the client is closed.
//   - [ErrInvalid], [ErrUpgradeNeeded], [ErrWrongCluster] or [ErrUnexpectedResponse].
//
// The client uses its first address until that node fails, and then the next. It retries a write that gets no
// response, and the cluster applies that write only once. If the call still fails, the write may have been
// applied; get the error with [errors.As], and read its [Outcome].
//
// # Goroutines
//
// All types are safe for concurrent use. [Client.Close] and [ClusterKit.Stop] end all goroutines of the
// client, except for one whose call of RegistrationOptions.Health has not returned.
package clusterkit
