# Settings of the Quorate coordinator. 'quorate-coordinator --help' lists all of them.
# After a change: systemctl restart quorate-coordinator

# Names and addresses of this machine, as hosts and operators connect to it. Hosts use the first one.
#names: [coordinator.example, 192.0.2.10]

# For several coordinators; see docs/several-coordinators.md.
#store: etcd
#advertise: coordinator.example:7443
