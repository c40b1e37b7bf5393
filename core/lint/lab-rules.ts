/**
 * The rules that the lab reports and `check` does not. Their ids work in configuration, suppression comments and baselines like any other.
 */
import type { Rule } from './rule';

const labRuleMetadata: readonly Omit<Rule, 'triggers' | 'check'>[] = [
  {
    id: 'race-call-fails',
    summary: 'A call raises, exits or never returns when it overlaps with another.',
    category: 'availability',
    severity: 'warning',
  },
  {
    id: 'race-done-twice',
    summary: 'A call that is retried after a crash, or a job that runs again, repeats a write or an outside effect.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'race-half-done',
    summary: 'A crash leaves a call half done, and its retry does not finish the work.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'race-nodes-differ',
    summary: 'Two calls give another outcome on two nodes than on one.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'race-not-serializable',
    summary: 'Two overlapping calls give an outcome that no serial order gives.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'race-ordering-tie',
    summary: 'Two overlapping calls give two rows the same position in an ordering column.',
    category: 'consistency',
    severity: 'info',
  },
  {
    id: 'drill-application-exits',
    summary: 'An application exits on a node that the fault did not hit.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-assertion-fails',
    summary: 'An assertion, a wait or a call in the steps of a drill file fails.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-boot-fails',
    summary: 'The application starts on a single node, but fails or hangs when it starts in a cluster.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-calls-fail',
    summary: 'Calls on healthy nodes fail during a deploy, or keep failing after the cluster has recovered.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-crash-on-two-nodes',
    summary: 'The application raises or exits when two nodes serve the steps of a test that passes on one.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-dead-node-listed',
    summary: 'The observed value still names a node that is gone.',
    category: 'availability',
    severity: 'warning',
  },
  {
    id: 'drill-deadlock',
    summary: 'Processes wait for each other and never continue.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-invariant-broken',
    summary: 'An invariant of a drill file does not hold, such as at most one leader.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-mnesia-split',
    summary: 'Mnesia stays partitioned after the nodes reconnect.',
    category: 'partition-tolerance',
    severity: 'error',
  },
  {
    id: 'drill-not-linearizable',
    summary: 'A read contradicts a call that ended before it began.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-process-crashes',
    summary: 'Your code crashes during a fault, and not on a single node without faults.',
    category: 'availability',
    severity: 'warning',
  },
  {
    id: 'drill-process-duplicated',
    summary: 'A process that should run once in the cluster keeps running twice.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-process-lost',
    summary: 'A cluster-wide name, a leader or a singleton has no process after a fault, or its process runs on without the name.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-state-differs',
    summary: 'The observed state differs between nodes and does not converge.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-state-lost',
    summary: 'State that the setup created is gone or unreadable after a fault.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-state-lost-at-deploy',
    summary: 'A test fails when the nodes restart between its steps, because its state is only in memory or on the local disk.',
    category: 'consistency',
    severity: 'warning',
  },
  {
    id: 'drill-state-on-one-node',
    summary: 'What one step of a test writes is missing or stale when another node serves the next step.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-state-reset',
    summary: 'A cluster-wide process is back at its first state after a fault.',
    category: 'consistency',
    severity: 'warning',
  },
  {
    id: 'drill-stop-hangs',
    summary: 'A node does not finish a graceful shutdown.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-versions-clash',
    summary: 'Something fails in a rolling deploy that works with each version alone.',
    category: 'availability',
    severity: 'error',
  },
  {
    id: 'drill-views-differ',
    summary: 'Nodes keep disagreeing about connections, a registry or the members of a group.',
    category: 'partition-tolerance',
    severity: 'error',
  },
  {
    id: 'drill-write-duplicated',
    summary: 'One write is applied more than once.',
    category: 'consistency',
    severity: 'error',
  },
  {
    id: 'drill-write-lost',
    summary: 'An acknowledged write is missing after a fault.',
    category: 'consistency',
    severity: 'error',
  },
];

export const labRules: readonly Rule[] = labRuleMetadata.map((rule) => ({ ...rule, triggers: {}, check: () => [] }));

export function labRule(id: string): Rule | undefined {
  return labRules.find((rule) => rule.id === id);
}
