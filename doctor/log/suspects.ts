/** Groups the suspicions raised by log lines into one suspect per cause. */

import { addToGroup } from '../../core/text/collections';
import { mask } from '../../core/text/mask';
import { hypotheses } from '../causes';
import type { Likelihood, Observation } from '../diagnosis';
import type { Placeholders } from '../placeholders';
import { peerOf } from './context';
import { type KnownLine, type Log, type LogLine, type LogMatch, type Suspicion, suspicionsOf } from './log-line';
import { hostOf } from './node-names';

/** A cause with its support, before it is ranked. */
export interface Suspect {
  readonly id: string;
  readonly likelihood: Likelihood;
  /** Among equally likely causes the lower comes first. */
  readonly order: number;
  readonly evidence: readonly Observation[];
  readonly placeholders: Placeholders;
}

export const likelihoods: readonly Likelihood[] = ['certain', 'likely', 'possible'];

export const compareSuspects = (a: Suspect, b: Suspect): number =>
  likelihoods.indexOf(a.likelihood) - likelihoods.indexOf(b.likelihood) || a.order - b.order;

/** The maximum number of log lines shown for one cause. */
const maxEvidenceLines = 5;

interface InterpretedMatch {
  readonly line: KnownLine;
  readonly seen: LogMatch;
  readonly suspicions: readonly Suspicion[];
}

const symptomOf = ({ cause }: Suspicion): string | undefined => hypotheses.get(cause)?.symptom.id;

const isGuess = ({ likelihood }: Suspicion): boolean => likelihood === 'possible';

function interpretMatches(whole: Log, lines: readonly KnownLine[]): readonly InterpretedMatch[] {
  const read = (log: Log) =>
    lines.flatMap((line) => log.all(line).map((seen) => ({ line, seen, suspicions: suspicionsOf(line, seen, log) })));
  const lasting = new Map<LogLine, readonly LogMatch[]>(
    lines.map((line) => [line, whole.all(line).filter((seen) => !line.isOver?.(seen, whole))]),
  );
  const current = read({ ...whole, all: (line) => lasting.get(line) ?? whole.all(line) }).filter(({ suspicions }) =>
    suspicions.some(({ isResolved }) => !isResolved),
  );
  // For a single node's log, fall back to explaining resolved failures: the user wants to know what the lines mean. For a whole cluster,
  // report only current problems.
  const isExcerpt = !whole.present && whole.bySource.size === 1;
  const readings = current.length === 0 && isExcerpt ? read(whole) : current;
  const explained = new Set(readings.flatMap(({ suspicions }) => suspicions.filter((suspicion) => !isGuess(suspicion)).map(symptomOf)));
  return readings.map((reading) => {
    const isExplained = reading.line.isVague && reading.suspicions.some((suspicion) => explained.has(symptomOf(suspicion)));
    return isExplained ? { ...reading, suspicions: reading.suspicions.filter((suspicion) => !isGuess(suspicion)) } : reading;
  });
}

/** Advice on narrowing down a cause, shown while at least one of `guesses` remains unconfirmed. */
export interface OpenQuestion {
  readonly text: string;
  readonly guesses: readonly string[];
}

export function suspectsIn(
  log: Log,
  lines: readonly KnownLine[],
): { readonly suspects: readonly Suspect[]; readonly open: readonly OpenQuestion[] } {
  const open: OpenQuestion[] = [];
  const suggested = new Map<string, { readonly suspect: Suspect; readonly line: KnownLine; readonly support: readonly LogMatch[] }[]>();
  for (const { line, seen, suspicions } of interpretMatches(log, lines)) {
    const isSettled = suspicions.some(({ likelihood }) => likelihood === 'certain');
    const guesses = isSettled ? [] : suspicions.filter(isGuess).map(({ cause }) => cause);
    const text = guesses.length > 0 && (typeof line.leavesOpen === 'function' ? line.leavesOpen(seen, log) : line.leavesOpen);
    if (text) open.push({ text, guesses });
    suspicions.forEach(({ cause: id, likelihood, with: others, placeholders, conclusion }, order) => {
      const support = [seen, ...others];
      const values = Object.assign({}, ...[...support].reverse().map(placeholdersOf), placeholders);
      addToGroup(suggested, id, {
        suspect: { id, likelihood, order, evidence: conclusion === undefined ? [] : [{ text: mask(conclusion) }], placeholders: values },
        line,
        support,
      });
    });
  }
  const suspects = [...suggested.values()].flatMap((list) => {
    const [best] = list.sort((a, b) => compareSuspects(a.suspect, b.suspect));
    if (!best) return [];
    const strongest = list.filter(({ suspect }) => suspect.likelihood === best.suspect.likelihood);
    // Show one match of each line pattern before further matches of the same pattern.
    const firsts = [...new Set(strongest.map(({ line }) => line))].flatMap((kind) => strongest.find(({ line }) => line === kind) ?? []);
    const shown = [...new Set([...firsts, ...strongest].flatMap(({ support }) => support))].slice(0, maxEvidenceLines);
    const placeholders = Object.assign({}, ...firsts.map(({ suspect }) => suspect.placeholders).reverse());
    return [{ ...best.suspect, placeholders, evidence: [...best.suspect.evidence, ...shown.sort(byPosition).map(observationOf)] }];
  });
  return { suspects, open };
}

const byPosition = (a: LogMatch, b: LogMatch): number => (a.file ?? '').localeCompare(b.file ?? '') || a.line - b.line;

function observationOf({ text, line, count, file }: LogMatch): Observation {
  return { text, log: { line, count, ...(file !== undefined && { file }) } };
}

function placeholdersOf(seen: LogMatch): Placeholders {
  const { host = hostOf(peerOf(seen)), port, service, namespace, account, resource, module } = seen.values;
  const all = {
    PEER: peerOf(seen),
    HOST: host,
    PORT: port,
    SERVICE: service,
    NAMESPACE: namespace,
    ACCOUNT: account,
    RESOURCE: resource,
    MODULE: module,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}
