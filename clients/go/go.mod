module clusterkit

go 1.19
