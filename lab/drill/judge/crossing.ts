/**
 * Finds the message that caused a version clash: its sender, and the handler clause that only the sender's version has. A stack trace shows
 * neither.
 */
import type { DrillHistory } from '../../history/drill';
import type { Place } from '../../history/place';
import type { Clause, Version } from '../../history/versions';
import type { SuspectedClash } from '../../oracles/drill/mixed-versions';
import type { DrillStep } from '../result';

export interface CrossVersionMessage {
  readonly place: Place;
  readonly steps: readonly Omit<DrillStep, 'at'>[];
  readonly details: readonly string[];
}

const maxSenders = 2;

/** The clauses of either version that the other lacks. */
export function unsharedClauses(clauses: readonly Clause[]): readonly Clause[] {
  const keyOf = ({ handler, pattern }: Clause, version: Version) => `${version} ${handler} ${pattern}`;
  const known = new Set(clauses.map((clause) => keyOf(clause, clause.version)));
  return clauses.filter((clause) => !known.has(keyOf(clause, otherVersion(clause.version))));
}

const otherVersion = (version: Version): Version => (version === 'old' ? 'new' : 'old');

function clauseExplains(clause: Clause, { raised, problem }: SuspectedClash): boolean {
  if (!raised) return problem.kind === 'change-unheard' && clause.senders.some((sender) => sender.function === problem.subject);
  return clause.version !== raised.version && clause.message === raised.message;
}

/**
 * Returns the message that best explains `suspects`, which form one finding. Prefers a clause in the failing module, then one of the new
 * version, whose lines match the working tree.
 */
export function findCrossVersionMessage({ deploy }: DrillHistory, suspects: readonly SuspectedClash[]): CrossVersionMessage | undefined {
  const fitting = (deploy?.clauses ?? []).flatMap((clause) => {
    const suspect = suspects.find((each) => clauseExplains(clause, each));
    return suspect ? [{ clause, isReceiver: clause.handler.startsWith(`${suspect.problem.module}.handle_`) }] : [];
  });
  const rank = ({ clause, isReceiver }: (typeof fitting)[number]) => (isReceiver ? 0 : 2) + (clause.version === 'new' ? 0 : 1);
  const [best] = fitting.sort((a, b) => rank(a) - rank(b));
  if (!best) return undefined;
  const { version, handler, message, place, senders } = best.clause;
  const lines = [
    ...senders.slice(0, maxSenders).map((sender) => ({ text: `${sender.function} of the ${version} version sends ${message}`, ...sender })),
    { text: `the ${otherVersion(version)} version lacks this clause of ${handler} for ${message}`, place },
  ];
  const where = (place: Place) => {
    const { path, line } = (version === 'old' && place.old) || place;
    return `${path}:${line}${version === 'old' ? ' in the old version' : ''}`;
  };
  return {
    place,
    steps: lines.map(({ text, place }) => ({ text, place })),
    details: lines.map(({ text, place }) => `${text}: ${where(place)}`),
  };
}
