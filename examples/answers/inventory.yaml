# Seats on five nodes where no database is: what is sold twice cannot be sat on.
#   netsplit decide --answers examples/answers/inventory.yaml
kind: inventory
name: seat reservations
runs: none
nodes: 5
