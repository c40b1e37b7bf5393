/**
 * Finds the lines because of which the cure of a lost update may let a repeated request count twice. `request-trace.ts` says why it can.
 *
 * A check of something that the request itself writes is always named. If there is none, and the request is not known to be sound, the
 * likeliest line stands for all that could not be judged: a large request has hundreds of them, and all raise the same question.
 */

import { type FileFacts, onceFor } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { unlessTooComplex } from '../../elixir/step-budget';
import { distinctBy } from '../../text/collections';
import { isOneOf } from '../../text/one-of';
import { lineAt, lineStarts } from '../../text/positions';
import type { ExprInFile } from '../calls/references';
import { usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { inputsOf, reachedFrom, sameValue } from '../values/data-flow';
import { functionWords, hasWord, splitIntoWords, wordsOfExprs } from '../values/name-words';
import type { CallEffect } from './call-effects';
import { type Cure, checksOutside, maxSites, type RepeatRisk, riskAt } from './outside-checks';
import { otherWritesOf, type RequestTrace, spotAtHead } from './request-trace';

const maxNamedChecks = 6;

const attemptWord = /^(?:attempts?|tries|guess(?:es)?|failed|failures?)$/;
const lockoutWord = /^(?:(?:b?lock|ban|throttl|limit|exceed|allow)\w*|many)$/;

/** Attempts are often counted only after they have failed. Moving the check of their limit to that update would leave the attempt outside. */
export function repeatRisksOf(code: Code, request: RequestTrace, cure: Cure): readonly RepeatRisk[] {
  const [update, home] = request.sites[0] as ExprInFile;
  const words = [...cure.sums.flatMap(splitIntoWords), ...wordsOfExprs(update), ...functionWords(home, update)];
  const isLimit = ({ kind, name }: RepeatRisk): boolean =>
    kind === 'limit' ||
    (isOneOf(kind, 'check', 'possible check', 'old struct', 'gate', 'recording gate') &&
      [attemptWord, lockoutWord].some((word) => hasWord(name, word)));
  const risks = risksOf(code, request, cure);
  return words.some((word) => attemptWord.test(word))
    ? risks.map((risk) => (isLimit(risk) ? { ...risk, kind: 'attempt limit' } : risk))
    : risks;
}

function risksOf(code: Code, request: RequestTrace, cure: Cure): readonly RepeatRisk[] {
  const [update, home] = request.sites[0] as ExprInFile;
  const checks = checksOutside(code, request, cure);
  const amounts = request.sites.slice(1, maxSites).flatMap(([site, file]) => oldValuesPassedBy(file, site, cure));
  const certain = onePerLine([
    ...checks.filter(({ kind }) => kind === 'limit' || ((kind === 'check' || kind === 'old struct' || kind === 'filter') && cure.counts)),
    ...amounts,
  ]);
  const [unnamed] = certain.slice(maxNamedChecks);
  if (unnamed) return [...certain.slice(0, maxNamedChecks), { ...unnamed, kind: 'more checks' }];
  if (cure.isKnownSound || certain.length > 0) return certain;

  const gate = request.gate();
  const outside = request.hiddenCaller() ?? (gate?.kind === 'recording gate' ? gate : undefined) ?? request.sender();
  const writes = otherWritesOf(request, cure.own);
  const record = writes.find(({ kind }) => kind === 'changes') ?? writes.find(({ kind }) => kind === 'inserts');
  const column = cure.column === undefined ? undefined : riskAt('column', [update, home], cure.column);
  const query = writes.length > 0 || column ? checks.find(({ kind }) => kind === 'possible check') : undefined;
  if (query) return outside ? [query, outside] : [query];
  const earlyRead = request.effects().find(({ isEarly, at: [e] }) => isEarly && usesSameStore(e, update));
  const placeOf = ({ at, via }: CallEffect): ExprInFile => (cure.own.includes(via[0]) ? at : via);
  const likeliest =
    outside ??
    (earlyRead && riskAt('possible check', earlyRead.via)) ??
    column ??
    (record && riskAt('write', placeOf(record))) ??
    checks.find(({ kind }) => kind === 'unknown call') ??
    (writes[0] && riskAt(writes[0].kind === 'unknown' ? 'unknown call' : 'write', placeOf(writes[0]))) ??
    gate ??
    checks[0];
  return [likeliest ?? riskAt('write', [update, home])];
}

/** Finds `account.balance` in `withdraw(account, account.balance)`. */
function oldValuesPassedBy(file: FileFacts, site: Expr, { sums }: Cure): readonly RepeatRisk[] {
  const args = site.kind === 'call' ? site.args : [];
  const inputs = [...reachedFrom(args, (e) => (e.kind === 'call' && !utilityModules.has(e.module ?? '') ? [] : inputsOf(file, e)))];
  const isOfPassedRow = (e: Expr): boolean =>
    e.kind === 'field' && sums.includes(e.name) && args.some((arg) => sameValue(file, arg, e.subject));
  return inputs.filter(isOfPassedRow).map((e) => riskAt('old amount', [e, file]));
}

/** Runs the search for risks. If the request is too large for that, it is itself the risk. */
export const unlessTooLarge = (update: ExprInFile, search: () => readonly RepeatRisk[]): readonly RepeatRisk[] =>
  unlessTooComplex(search) ?? [spotAtHead('many callers', update)];

const lineStartsOf = onceFor((file: FileFacts) => lineStarts(file.text));

const onePerLine = (risks: readonly RepeatRisk[]): readonly RepeatRisk[] =>
  distinctBy(risks, ({ file, range }) => `${file.path} ${lineAt(lineStartsOf(file), range.start)}`);
