/** Short, design-specific texts that replace the evaluation's general ones in a saved decision. */
import { joinWithAnd } from '../../core/text/words';
import type { GeneratedCode } from '../code/types';
import { consistencyLevels } from '../decide/types';
import type { LabelledText } from '../shared/labelled';
import type { EvaluationSubject } from './evaluate';
import { generatedTests } from './listings';
import { quorumOf } from './quorum';
import { requiredConsistencyOf } from './requirements';

export interface EvaluationSummary {
  readonly consistency: readonly LabelledText[];
  readonly testing: readonly string[];
  readonly gotchas: readonly string[];
  readonly debugging: readonly string[];
}

export function evaluationSummaryOf(subject: EvaluationSubject, code: GeneratedCode): EvaluationSummary {
  return {
    consistency: consistencyOf(subject),
    testing: testingOf(subject, code),
    gotchas: gotchasOf(subject, code),
    debugging: debuggingOf(subject, code),
  };
}

function consistencyOf({ use, selected: { guarantee } }: EvaluationSubject): readonly LabelledText[] {
  const { consistency, scope, latency } = guarantee;
  const [need, rule] = requiredConsistencyOf(use);
  const isNeeded = need === 'Strong' && consistency === consistencyLevels[0];
  const weaker = `Causal or eventual consistency would break “${rule.replace(/\.$/, '')}” in a partition. Sequential allows stale reads.`;
  return [
    { label: consistency === 'none' ? 'No level applies' : `Level: ${consistency}`, text: scope },
    { label: 'Cost in latency', text: latency },
    ...(isNeeded ? [{ label: 'Why not weaker', text: weaker }] : []),
  ];
}

function testingOf(subject: EvaluationSubject, code: GeneratedCode): readonly string[] {
  const { testing, staging } = subject.assessment;
  const { service, sides } = subject.selected.guarantee;
  const commands = generatedTests(code).map(({ command }) => command);
  const cuts = onlyStrings([
    usesDistributedErlang(subject) && 'from its peers with `iptables`',
    service !== undefined && `from ${service} through a proxy (\`toxiproxy-cli toxic add --type timeout PROXY\`)`,
  ]);
  const refuses = sides?.minority.writes === 'fail' && sides.majority.writes === 'accepted';
  const expected = refuses ? ': its writes must fail, and recover after the heal' : ', and compare with the partition handling above';
  return onlyStrings([
    commands.length > 0 && `Run ${joinWithAnd(commands)}.`,
    testing[0],
    staging ?? (cuts.length > 0 ? `In staging, cut one node off ${joinWithAnd(cuts)}${expected}.` : testing[1]),
  ]);
}

function gotchasOf(subject: EvaluationSubject, { module }: GeneratedCode): readonly string[] {
  const { selected, assessment, use } = subject;
  const hasVoters = majorityOf(subject) > 1;
  const keepsValues = hasVoters && use.kind !== 'leader' && use.kind !== 'lock';
  return onlyStrings([
    ...selected.watch,
    hasVoters &&
      'Never force a side with fewer than `div(n, 2) + 1` voters back into service while the other may run: that is a split brain.',
    keepsValues &&
      `Reading from \`${module}\` and then writing is a race: another node can write in between, so rely on the write’s result.`,
    !assessment.ignoresSkew &&
      assessment.clocks &&
      `${assessment.clocks}${keepsValues ? ' Retry for less than an hour, measured with `System.monotonic_time/1`.' : ''}`,
  ]);
}

function debuggingOf(subject: EvaluationSubject, { module }: GeneratedCode): readonly string[] {
  const { debugging, clocks, ignoresSkew } = subject.assessment;
  const majority = majorityOf(subject);
  const skew = clocks !== undefined && !ignoresSkew ? ' Expiry follows the leader’s clock, so also watch each voter’s NTP offset.' : '';
  return onlyStrings([
    debugging,
    usesDistributedErlang(subject) &&
      'If a peer keeps leaving, `:net_kernel.monitor_nodes(true, [:nodedown_reason])` reports why, and `Node.ping/1` tests the link.',
    majority > 1 &&
      `\`Logger.metadata(trace_id: id)\` does not reach the voters, so log the results of \`${module}\` in the caller. \`:observer.start()\` on a connected hidden node shows a slow voter’s mailbox.`,
    majority > 1 && `Cluster size and quorum: alert when \`Node.list([:this, :visible])\` has fewer than ${majority} voters.${skew}`,
  ]);
}

function usesDistributedErlang({ option, use: { answers } }: EvaluationSubject): boolean {
  return (option.connected === 'trusted' || option.sends !== undefined) && answers.nodes !== 1 && answers.network !== 'none';
}

/** Returns the quorum size, or 0 if the application's nodes do not vote. */
function majorityOf({ option, assessment }: EvaluationSubject): number {
  return (option.connected && quorumOf(assessment).majority) || 0;
}

function onlyStrings(texts: readonly (string | false | undefined)[]): readonly string[] {
  return texts.filter((text) => typeof text === 'string');
}
