kind: inventory
name: Seats
nodes: 3
platform: kubernetes
