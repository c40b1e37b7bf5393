/** One-line descriptions of the drill scenarios. They are here so that the help and the MCP tool need not load the lab. */
export const drillScenarios = {
  boot: 'The nodes start one after another.',
  'boot-together': 'The nodes start all at once.',
  meet: 'The nodes start apart, then connect.',
  console: 'A node without the application joins, then leaves.',
  cut: 'The links between the sides go silent, then close, then heal.',
  kill: 'The node that holds the names is killed. The others are judged before it restarts.',
  'kill-in-cut': 'During a cut, the holder or leader on the larger side is killed. It runs only when it is named.',
  'kill-all': 'All nodes are killed at once, and restart with their files. It runs only when it is named.',
  freeze: 'The node that holds the names is paused until the others have dropped it and taken over, then wakes up.',
  clock: 'The wall clock of one node jumps ahead and is corrected; then that of the holder jumps back.',
  rolling: 'Each node in turn stops gracefully and restarts.',
  replace: 'For each node, one with a new name joins, and the old one stops gracefully.',
  'database-cut': "One node's connections to the database go silent, close on the server's side, then heal. It needs a Repo.",
  deploy: 'The version at an older git ref is replaced node by node with the working tree, and rolled back.',
  steps: 'The script of a drill file. It runs in place of the default scenarios.',
};

export const scenarioNames = Object.keys(drillScenarios) as readonly (keyof typeof drillScenarios)[];
