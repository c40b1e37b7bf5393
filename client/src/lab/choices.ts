/** The entries of *Test on Real Nodes…*. VS Code cuts a `detail` off after one line, which holds about 90 characters. */

export interface LabChoice {
  /** The command's title in package.json. */
  readonly label: string;
  /** One sentence on what the command finds and needs. */
  readonly detail: string;
  readonly command: string;
}

export const labChoices: readonly LabChoice[] = [
  {
    label: 'Drill for Split Brain and Lost Writes',
    detail: 'Cuts and kills nodes to find two leaders or lost writes, and needs a Mix application.',
    command: 'netsplit.drillApplication',
  },
  {
    label: 'Find Races from the Tests',
    detail: 'Interleaves two calls to find lost updates, and needs tests and PostgreSQL or SQLite.',
    command: 'netsplit.raceFromTests',
  },
  {
    label: 'Find Node-Local State on Two Nodes',
    detail: 'Finds state that the other node cannot see, and needs tests that call your application.',
    command: 'netsplit.drillFromTests',
  },
  {
    label: 'Verify My Fix Removes the Bug',
    detail: 'Checks that a bug is gone after your change, and needs git and a race or drill file.',
    command: 'netsplit.verify',
  },
  {
    label: 'Open a Drill History',
    detail: 'Draws an earlier drill without running your code, and needs its history file.',
    command: 'netsplit.openDrillHistory',
  },
];
