/** Explains why some rules have no proof, although they have an edit and lab findings or drafted files refer to them. */

const discovery = 'The lab replaces discovery and reconnects the nodes itself.';

export const unproven: Readonly<Record<string, string>> = {
  'hidden-node-given-work': 'The lab has no hidden node: the console of a drill is visible.',
  'libcluster-never-reconnects': discovery,
  'libcluster-strategy-gives-up': discovery,
  'mnesia-no-partition-strategy':
    'A majority stops the writes of the minority, but Mnesia stays split after the cut. mnesia-split-not-healed reports that, without an edit.',
  'mnesia-schema-from-visible-nodes': 'Its only edit is for a schema that is created too late, which fails on one node too.',
  'ra-config-durability': 'Its edit sets the directory in production, and the lab refuses that environment.',
  'ra-timeout-as-failure': 'No scenario is sure to commit a command after its caller has timed out.',
  'remote-anonymous-function': 'It fails only between two versions, and a proof runs one.',
  'state-on-one-node': 'Its proof is the drill that it drafts, which test/lab/second-node.test.ts runs before and after the edit.',
  'swarm-static-quorum-misconfigured': 'Swarm is unmaintained, and is not among the libraries of test:hex.',
  'syn-wall-clock-conflict': 'Its edit breaks a tie, and no scenario makes two nodes register in the same nanosecond.',
};
