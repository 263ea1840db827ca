package model

// Status mirrors endpoint.Status.
type Status string

const (
	StatusDiscovered Status = "DISCOVERED"
	StatusPending    Status = "PENDING"
	StatusActive     Status = "ACTIVE"
	StatusDeleting   Status = "DELETING"
	StatusFailed     Status = "FAILED"
)

// Statuses implements endpoint.PossibleStatusValues.
func Statuses() []Status {
	return []Status{StatusDiscovered, StatusPending, StatusActive, StatusDeleting, StatusFailed}
}

// String implements endpoint.Status.String.
func (s Status) String() string {
	switch s {
	case StatusDiscovered:
		return "Discovered"
	case StatusPending:
		return "Pending"
	case StatusActive:
		return "Active"
	case StatusDeleting:
		return "Deleting"
	case StatusFailed:
		return "Failed"
	case "":
		return "Not registered"
	}
	return string(s)
}

// Acceptable implements endpoint.Status.Acceptable.
func (s Status) Acceptable() bool { return s == "" || s == StatusDiscovered }

// Registered reports whether the status is that of a registration that is not being deleted.
func (s Status) Registered() bool {
	return s == StatusActive || s == StatusPending || s == StatusFailed
}

// Accepted reports whether the status is PENDING or ACTIVE, so that the connection works or is about to.
func (s Status) Accepted() bool { return s == StatusPending || s == StatusActive }

// Rejectable reports whether the status is DISCOVERED or FAILED, so that a deletion cannot interrupt a connection.
func (s Status) Rejectable() bool { return s == StatusDiscovered || s == StatusFailed }

// rank orders the connections that TiDB Cloud lists for one endpoint, such as one that
// is being deleted and a new one.
func (s Status) rank() int {
	switch s {
	case StatusActive:
		return 5
	case StatusPending:
		return 4
	case StatusFailed:
		return 2
	case StatusDeleting:
		return 1
	case StatusDiscovered:
		return 0
	}
	return 3
}

// ServiceStatus mirrors endpoint.ServiceStatus.
type ServiceStatus string

const (
	ServiceStatusCreating ServiceStatus = "CREATING"
	ServiceStatusActive   ServiceStatus = "ACTIVE"
	ServiceStatusDeleting ServiceStatus = "DELETING"
	ServiceStatusFailed   ServiceStatus = "FAILED"
)

// String implements endpoint.ServiceStatus.String.
func (s ServiceStatus) String() string {
	switch s {
	case ServiceStatusCreating:
		return "Creating"
	case ServiceStatusActive:
		return "Active"
	case ServiceStatusDeleting:
		return "Deleting"
	case ServiceStatusFailed:
		return "Failed"
	}
	return string(s)
}
