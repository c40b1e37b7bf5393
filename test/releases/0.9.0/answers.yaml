kind: entity
name: Rooms
runs: [postgres]
