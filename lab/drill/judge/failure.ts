/** Turns a cause into a reported failure: rule, message, source location and the steps that led to it. */

import { option } from '../../../core/lab/advice';
import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import { consoleLabel, type DrillEvent, type DrillHistory, type NodeReport, type Timeline } from '../../history/drill';
import { type Baseline, baselineOf } from '../../oracles/drill/baseline';
import { type Cause, ruleByProblemKind } from '../../oracles/drill/causes';
import type { DetectedProblem, Problem } from '../../oracles/drill/index';
import { crashCascadeMs, isAbsentFromControl, restartLimitText } from '../../oracles/drill/lifecycle';
import { nodesText } from '../../oracles/drill/text';
import type { DrillStep, RunFailure } from '../result';
import { timelineRowsOf } from '../script/timeline';
import { generatedCallDetails } from './made-up-calls';

const maxDetails = 12;
const maxReports = 8;
const maxMessageLength = 160;

export function describeFailure(history: DrillHistory, timeline: Timeline, cause: Cause): Omit<RunFailure, 'cluster'> {
  const [first] = cause.sightings;
  const all = [...cause.sightings, ...cause.consequences];
  const problems = cause.sightings.map(({ problem }) => problem);
  const { kind } = first.problem;
  // A lost name may have belonged to a library's process, which has no source location. Fall back to the user's process that disappeared
  // with it, presumably its child.
  const below = kind === 'no-holder' ? cause.consequences.find(({ problem }) => problem.kind === 'runs-nowhere') : undefined;
  const place = first.problem.place ?? below?.problem.place ?? history.landmarks.application;
  // Two before/after examples are enough for a state reset.
  const detailed = kind === 'state-reset' ? all.slice(0, 2) : all;
  const details = mergeCrashLines([...new Set(detailed.flatMap(({ problem }) => problem.details))]);
  const sameKind = problems.filter((problem) => problem.kind === kind);
  const nodes = [...new Set(sameKind.flatMap(({ nodes }) => nodes))].sort();
  const subjects = new Set(sameKind.map(({ subject }) => subject)).size;
  const written = timeline.events.filter((event) => event.type === 'write' && event.outcome === 'acknowledged' && event.at <= first.at);
  const { subject } = first.problem;
  const message = truncatedMessageOf({ ...first.problem, nodes }, subjects, faultPhraseOf(first));
  return {
    rule: kind === 'unknown' ? '' : ruleByProblemKind[kind],
    severity: kind === 'crash' || problems.every(({ doubtful }) => doubtful) ? 'warning' : 'error',
    headline: headlineOf({ ...first.problem, nodes }, subjects, written.length, history.drill.expressions.observe?.text),
    message,
    place,
    ...(kind === 'boot-hangs' && { isHang: true }),
    scenario: first.scenario,
    at: first.at,
    nodes,
    steps: stepsOf(timeline, cause, baselineOf(history), details.slice(0, maxDetails - 1)),
    details: [
      ...(kind === 'assertion-fails' && !message.includes(subject.replace(/\.$/, '')) ? [subject] : []),
      ...(details.length > maxDetails ? [...details.slice(0, maxDetails - 1), `and ${details.length - maxDetails + 1} more`] : details),
      ...generatedCallDetails(history, timeline, cause),
      ...settleHintOf(timeline, first),
    ],
  };
}

/** Merges duplicate crash lines, which occur when several nodes have the crash or it is both a cause and a consequence. */
function mergeCrashLines(details: readonly string[]): readonly string[] {
  const lines = new Map<string, { readonly nodes: Set<string>; text(nodes: string): string }>();
  for (const line of details) {
    const [, what, first = '', node, reason = ''] = /^(\S+ (?:crashed|exited))( first)? on node (\w+): (.*)$/s.exec(line) ?? [];
    const key = what ? `${what} ${reason.replace(/#(?:PID|Reference|Port)<[^>]*>/g, '')}` : line;
    if (!lines.has(key)) lines.set(key, { nodes: new Set(), text: (nodes) => (what ? `${what}${first} on ${nodes}: ${reason}` : line) });
    if (node) lines.get(key)?.nodes.add(node);
  }
  return [...lines.values()].map(({ nodes, text }) => text(nodesText([...nodes].sort())));
}

/** Returns a hint about `--settle` for a problem that outlasted the recovery wait, since the problem might have resolved later. */
function settleHintOf({ events }: Timeline, { lasting, at }: DetectedProblem): readonly string[] {
  const wait = events.filter((event) => event.type === 'judged').find((event) => event.at === at);
  if (!lasting || !wait) return [];
  return [`The drill waited ${Math.round((at - wait.since) / 100) / 10} s for recovery. Use ${option('settle')} to wait longer.`];
}

/** Describes the fault as a time clause, e.g. "after node b is killed". */
function faultPhraseOf({ fault, scenario, problem }: DetectedProblem): string {
  if (problem.unaware) return `until ${nodesText(problem.unaware)} notices a partition`;
  if (!fault && scenario === 'steps') return 'before any fault';
  if (!fault) return scenario === 'boot-together' ? 'when the nodes boot together' : 'when the cluster forms';
  if (scenario === 'kill-all') return 'after all nodes are killed';
  if (fault.type === 'clock') return `after the clock of node ${fault.node} is stepped`;
  if (fault.type === 'migrated') return 'after the new migrations';
  if (fault.type === 'database')
    return fault.state === 'open' ? `after node ${fault.node} regains the database` : `while node ${fault.node} is cut from the database`;
  if (fault.type === 'links') {
    if (scenario === 'meet') return fault.state === 'open' ? 'after nodes that started apart connect' : 'while the nodes start apart';
    if (fault.state === 'open' && scenario === 'clock') return 'after a partition and a clock jump';
    if (fault.state === 'open' && scenario === 'freeze') return 'after a frozen node reconnects';
    if (fault.state === 'open') return scenario === 'kill-in-cut' ? 'after a partition and a kill' : 'after a partition heals';
    return fault.state === 'silent' ? 'while a peer is silent' : 'during a partition';
  }
  if (fault.node === consoleLabel)
    return `when a node without the application ${['booting', 'up'].includes(fault.state) ? 'joins' : 'leaves'}`;
  const node = `node ${fault.node}`;
  if (fault.state === 'killed') return scenario === 'kill-in-cut' ? `after ${node} is killed in a partition` : `after ${node} is killed`;
  if (fault.state === 'frozen') return `while ${node} is frozen`;
  if (fault.state === 'up') return `after frozen ${node} wakes up`;
  if (fault.state === 'booting') return scenario === 'replace' ? `when new ${node} joins` : `when ${node} restarts`;
  return `after ${node} stops gracefully`;
}

/** Shortens a leading code span rather than the few words after it, which say what went wrong. The code keeps its end, with the test. */
function truncateSubject(subject: string, room: number): string {
  const [, code, rest = ''] = /^`([^`]+)`([^`]*)$/.exec(subject) ?? [];
  if (code === undefined || rest.length > room / 2) return truncateLine(subject, room);
  const most = room - rest.length - 2;
  const end = Math.floor(most / 2);
  return truncateLine(`\`${code.length > most ? truncateLine(code, most - end) + code.slice(-end) : code}\`${rest}`, room);
}

/** Shortens the names until the message fits. In this file, `occasion` is the phrase that says when the problem arose. */
function truncatedMessageOf(problem: Problem, subjects: number, occasion: string): string {
  if (problem.kind === 'not-linearizable') return problemSentence(problem, subjects, occasion);
  let message = '';
  for (let room = 90; room >= 10; room -= 4) {
    const module = problem.module === undefined ? undefined : truncateLine(problem.module, room);
    message = problemSentence({ ...problem, module, subject: truncateSubject(problem.subject, room) }, subjects, occasion);
    if (message.length <= maxMessageLength) break;
  }
  return truncateLine(message.replace(/^the /, 'The '), maxMessageLength);
}

/** Names a single node, but gives "at least one node" for several, because each may be missing different writes. */
const nodesMissingWritesText = (nodes: readonly string[]): string => (nodes.length > 1 ? 'at least one node' : nodesText(nodes));

/**
 * Returns a short headline. Some problem kinds have their own wording, such as "Two leaders". The others use the message up to its
 * description of the fault ("after node b is killed").
 */
function headlineOf(problem: Problem, subjects: number, written: number, observe = 'the state'): string {
  const { kind, nodes, count = 0 } = problem;
  const subject = truncateSubject(problem.subject, 60);
  if ((kind === 'overlap' || kind === 'true-twice') && nodes.length > 1) {
    const what = /leader/i.test(subject) ? 'leaders' : `nodes claim ${subject}`;
    return `${nodes.length === 2 ? 'Two' : nodes.length} ${what}: ${joinWithAnd(nodes)}`;
  }
  if (kind === 'write-missing' || kind === 'write-lost') {
    const where = kind === 'write-lost' ? 'every running node' : nodesMissingWritesText(nodes);
    return `${count} of ${countWithNoun(written, 'write')} ${count === 1 ? 'is' : 'are'} missing from ${truncateLine(observe, 60)} on ${where}`;
  }
  if (kind === 'assertion-fails')
    return subject.includes('`') ? `Line ${problem.place?.line}: ${subject.replaceAll('`', '')}` : truncateLine(problem.subject, 100);
  if (kind === 'not-linearizable') return `Not linearizable: ${subject.split('.')[0]}`;
  if (kind === 'stop-hangs') return `Graceful shutdown hangs on ${nodesText(nodes)}`;
  const [before = '', after = ''] = problemSentence({ ...problem, subject }, subjects, '\0').split(' \0');
  const named = [subject, problem.module].find((name) => name && after.includes(name) && !before.includes(name));
  return `${before.replace(/^the /, 'The ').replace(/\.$/, '')}${named ? `: ${named}` : ''}`;
}

function problemSentence(problem: Problem, subjects: number, occasion: string): string {
  const { kind, subject, module, nodes, dead = [] } = problem;
  const on = nodesText(nodes);
  const many = subjects > 1;
  const isInvariant = subject.startsWith('"') && module === undefined;
  const name = namesText(problem, subjects);
  const has = many ? 'have' : 'has';
  switch (kind) {
    case 'boot-fails':
      return bootFailureSentence(problem, occasion);
    case 'boot-hangs':
      return `The application never finishes starting on ${on} ${occasion}.`;
    case 'application-exits':
      return applicationExitSentence(problem, occasion);
    case 'stop-hangs':
      return `Graceful shutdown hangs on ${on}: a deploy has to kill the node, and the rest of the cleanup never runs.`;
    case 'no-mesh':
      return `The cluster is not fully connected ${occasion}: ${on} cannot reach all the others.`;
    case 'deadlock':
      return `Deadlock ${occasion}: ${subject} is in a cycle of calls on ${on}, so none of them returns.`;
    case 'stuck':
      return `${subject} is blocked ${occasion}: its call on ${on} never returns.`;
    case 'mnesia-split':
      return `Mnesia stays partitioned ${occasion}: the nodes are connected, but run as separate databases.`;
    case 'overlap':
      return `Split brain ${occasion}: ${subject} is ${isInvariant ? 'true' : 'held'} on ${on} at the same time.`;
    case 'always-false':
      return `Invariant ${subject} is false on ${on} ${occasion}.`;
    case 'assertion-fails':
      return `The steps fail ${occasion}: ${subject.replace(/\.$/, '')}.`;
    case 'never-true':
      return `Invariant ${subject} does not become true on ${on} ${occasion}.`;
    case 'no-holder':
      return noHolderSentence(problem, subjects, occasion);
    case 'no-leader':
      return `No node takes over ${occasion}: ${subject} ${isInvariant ? 'stays false everywhere' : 'is not elected again'}, so its work stops.`;
    case 'runs-nowhere':
      return `${subject} runs on no node ${occasion}: no node takes over, so its work stops.`;
    case 'two-holders':
      return `${name} still ${has} more than one holder ${occasion}, on ${on}: the conflict is never resolved.`;
    case 'twin':
      return `${module ?? subject} runs twice ${occasion}: the process that lost ${many ? 'its name' : `the name`} keeps running, so its work is done twice.`;
    case 'runs-twice':
      return `${subject} runs on ${on} ${occasion}, but only once in a healthy cluster: its work is done twice.`;
    case 'true-twice':
      return `Split brain ${occasion}: ${subject} stays true on ${on}, but on only one node before the fault.`;
    case 'name-unknown':
      return `${name} cannot be found from ${on} ${occasion}: the registry does not converge.`;
    case 'views-differ':
      return `Nodes disagree about ${subject}${many ? ` and ${subjects - 1} more` : ''} ${occasion}, and do not converge.`;
    case 'not-linearizable':
      return `Not linearizable: ${subject}.`;
    case 'key-differs':
      return `Nodes disagree ${occasion}: they return different values for ${subject}, and do not converge.`;
    case 'key-lost':
      return `Acknowledged writes are lost ${occasion}: no node returns a value that was written to ${subject}.`;
    case 'key-stuck':
      return `An acknowledged write is lost ${occasion}: ${subject} was written after the nodes agreed, but they keep an older value.`;
    case 'write-lost':
      return lostWritesSentence(problem, occasion);
    case 'write-missing':
      return `${writeCountPhrase(problem, 'acknowledged write')} missing on ${nodesMissingWritesText(nodes)} ${occasion}: the replicas do not converge.`;
    case 'write-duplicated':
      return `${writeCountPhrase(problem, 'write')} applied more than once ${occasion}.`;
    case 'state-lost':
      return `State is lost ${occasion}: on ${on}, ${subject} no longer returns what the setup created.`;
    case 'state-unreadable':
      return `State is unavailable ${occasion}: ${subject} keeps failing on ${on}.`;
    case 'state-differs':
      return `Nodes disagree ${occasion}: ${subject} returns different values on them, and they do not converge.`;
    case 'state-reset':
      return `State is lost ${occasion}: ${many ? `${subjects} processes of ${module} are back at their` : `${subject} is back at its`} first state.`;
    case 'no-longer-works':
      return `${subject} no longer works ${occasion}: the cluster has settled, but it raises or exits on ${on}.`;
    case 'change-unheard':
      return `${subject} has no effect on the nodes of the other version, and nothing raises.`;
    case 'dead-node':
      return `Stale membership ${occasion}: on every node, ${subject} still names dead ${nodesText(dead)}.`;
    case 'calls-fail':
      return `Calls fail during a deploy: ${subject} fails on healthy ${on} ${occasion.replace(/^after|^when/, 'while')}.`;
    case 'calls-keep-failing':
      return `Calls keep failing ${occasion}: the cluster has settled, but ${subject} fails on ${on}.`;
    case 'crash':
      return `${subject} crashes ${occasion}, but not on a single node without faults.`;
    case 'unknown':
      return subject;
  }
}

/** Returns the registered name, or a count if the problem affects several. */
function namesText({ subject, module }: Problem, subjects: number): string {
  if (subjects <= 1) return subject;
  return `${subjects} names${module ? ` of ${module}` : ''}`;
}

const applicationText = (name: string): string => (name ? `Application ${name}` : 'The application');

function bootFailureSentence({ subject, module, nodes }: Problem, occasion: string): string {
  const reason = module ? `: ${module} fails to start` : '';
  return `${applicationText(subject)} cannot boot on ${nodesText(nodes)} ${occasion}${reason}.`;
}

function applicationExitSentence({ subject, module, nodes }: Problem, occasion: string): string {
  const detail = module ? `: ${module} exceeds its restart limit` : ', which stops a release';
  return `${applicationText(subject)} exits on ${nodesText(nodes)} ${occasion}${detail}.`;
}

function noHolderSentence(problem: Problem, subjects: number, occasion: string): string {
  const name = namesText(problem, subjects);
  const many = subjects > 1;
  if (problem.runsOn)
    return `${name} ${many ? 'are' : 'is'} no longer registered ${occasion}: the ${many ? 'processes keep' : 'process keeps'} running, but calls by name fail.`;
  return `${name} ${many ? 'have' : 'has'} no registered process ${occasion}: no node takes over, so calls to ${many ? 'them' : 'it'} fail.`;
}

/** Returns the start of a sentence, e.g. "2 writes of Cart.add are". */
function writeCountPhrase({ subject, count = 0 }: Problem, noun: string): string {
  return `${countWithNoun(count, noun)} of ${subject} ${count === 1 ? 'is' : 'are'}`;
}

function lostWritesSentence(problem: Problem, occasion: string): string {
  const { count, dead = [] } = problem;
  const writes = writeCountPhrase(problem, 'acknowledged write');
  if (dead.length > 0) return `${writes} missing ${occasion}: no running node has ${count === 1 ? 'it' : 'them'}.`;
  return `${writes} lost ${occasion}: no node has ${count === 1 ? 'it' : 'them'}.`;
}

/** Returns the drill's actions up to the failure, merged with the related reports. */
function stepsOf(
  { events }: Timeline,
  { sightings, consequences }: Cause,
  baseline: Baseline,
  details: readonly string[],
): readonly DrillStep[] {
  const [first] = sightings;
  const related = [...sightings, ...consequences].map(({ problem }) => problem);
  const past = events.filter(({ at }) => at <= first.at);
  const began = past.filter(({ type }) => type === 'scenario').at(-1)?.at ?? 0;
  const isExit = isOneOf(first.problem.kind, 'application-exits', 'boot-fails', 'boot-hangs');
  const belongs = ({ node, report, at }: Extract<DrillEvent, { type: 'report' }>) => {
    if (at < began || report.kind === 'holder-down') return false;
    if (report.kind === 'mnesia-inconsistent') return first.problem.kind === 'mnesia-split';
    const precedesExit = isExit && first.problem.nodes.includes(node) && first.at - at <= crashCascadeMs;
    if (report.kind !== 'crash' && report.kind !== 'child-exit') return isExit ? precedesExit : first.lasting;
    return (precedesExit && isAbsentFromControl(report, baseline)) || related.some(({ module }) => module === report.module);
  };
  const reports = new Map<string, DrillStep>();
  for (const event of past) {
    if (event.type !== 'report' || !belongs(event)) continue;
    const place = 'place' in event.report ? event.report.place : undefined;
    const step = { at: event.at, text: reportText(event.report, details), node: event.node, ...(place && { place }) };
    const key = `${event.node} ${event.report.kind === 'crash' || event.report.kind === 'child-exit' ? event.report.module : step.text}`;
    if (!reports.has(key)) reports.set(key, step);
  }
  // For an exit or a failed boot, also keep the earliest reports, since the first crash is usually the root cause.
  const all = [...reports.values()];
  const earliest = isExit ? all.filter(({ node }) => node === first.problem.nodes[0]).slice(0, maxReports / 2) : [];
  return [...timelineRowsOf(past), ...(first.problem.steps ?? []), ...new Set([...earliest, ...all.slice(-maxReports)])].sort(
    (one, other) => one.at - other.at,
  );
}

function reportText(report: NodeReport, details: readonly string[]): string {
  const brief = (reason: string) => truncateLine(reason, details.some((line) => line.includes(reason.slice(0, 200))) ? 80 : 200);
  switch (report.kind) {
    case 'crash':
      return `${report.module} crashes: ${brief(report.reason)}`;
    case 'child-exit':
      return `${report.module} exits: ${brief(report.reason)}`;
    case 'supervisor-gave-up':
      return restartLimitText(report);
    case 'application-exit':
      return `application ${report.application} exits`;
    case 'mnesia-inconsistent':
      return 'Mnesia reports inconsistent_database';
    case 'holder-down':
      return `a registered process exits with ${truncateLine(report.reason, 120)}`;
  }
}
