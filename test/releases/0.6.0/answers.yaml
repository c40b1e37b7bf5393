kind: state
name: Tickets
nodes: 3
writesPerSecond: 2000
sustainedWrites: 100
