kind: counter
name: Visits
runs: [postgres]
