/**
 * Finds the lines because of which the cure of a lost update may let a repeated request count twice. `request-trace.ts` says why it can.
 *
 * A check of something that the request itself writes is always named. If there is none, and the request is not known to be sound, the
 * likeliest line stands for all that could not be judged: a large request has hundreds of them, and all raise the same question.
 */

import { type FileFacts, onceFor, parentOf, textOf } from '../../elixir/facts';
import { atomOrTagOf, descendants, type Expr } from '../../elixir/ir';
import { unlessTooComplex } from '../../elixir/step-budget';
import { distinctBy } from '../../text/collections';
import { lineAt, lineStarts } from '../../text/positions';
import type { ExprInFile } from '../calls/references';
import { isStoreCall, usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { inputsOf, reachedFrom, sameValue } from '../values/data-flow';
import { type CallEffect, runOf } from './call-effects';
import { type Check, checksBefore } from './earlier-checks';
import { associationsIn, schemasInsertedAt } from './plain-inserts';
import { type BlindSpot, otherWritesOf, type RequestTrace, spotAtHead } from './request-trace';

/**
 * - `limit`: a check of the updated value itself.
 * - `old amount`: a caller passes the old value itself, such as an amount.
 * - `check`: a check of something else that the request writes. `more checks` is the first of those that are not listed.
 * - `possible check`: a test of stored state, which is not known to be the same.
 * - `write`, `unknown call`: something that may record the request, where no check of it was found.
 */
export interface RepeatRisk extends Omit<BlindSpot, 'kind'> {
  readonly kind:
    | BlindSpot['kind']
    | 'limit'
    | 'old amount'
    | 'check'
    | 'more checks'
    | 'possible check'
    | 'write'
    | 'unknown call'
    | 'column';
}

export interface Cure {
  /** The fields that the update computes from their old values. Empty if the edit checks them again. */
  readonly sums: readonly string[];
  /** The other fields that a write sets in an existing row. */
  columnsOf(write: CallEffect): readonly string[];
  /** One of those that the update itself sets. */
  readonly column?: string | undefined;
  /** The reads and writes that the edit makes atomic. */
  readonly own: readonly Expr[];
  /** Whether the edit makes an expression of the update's file see current values: a query's rows, or the struct's `field`. */
  isCovered(e: Expr, field?: string): boolean;
  /** Whether a repetition changes the value again. Putting the same key into a map twice does not. */
  readonly counts: boolean;
  readonly isKnownSound: boolean;
}

/** The number of callers, nearest first, whose checks are read. */
const maxSites = 40;

/** Of a check's functions, only about this many expressions are read, nearest first. Further down, any field has some mention. */
const maxCheckSize = 400;

const maxNamedChecks = 6;

export function repeatRisksOf(code: Code, request: RequestTrace, cure: Cure): readonly RepeatRisk[] {
  const [update, home] = request.sites[0] as ExprInFile;
  const checks = checksOutside(code, request, cure);
  const amounts = request.sites.slice(1, maxSites).flatMap(([site, file]) => oldValuesPassedBy(file, site, cure));
  const certain = onePerLine([...checks.filter(({ kind }) => kind === 'limit' || (kind === 'check' && cure.counts)), ...amounts]);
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

/** Classifies the checks that precede the update or its callers, and that the edit does not cover. */
function checksOutside(code: Code, request: RequestTrace, cure: Cure): readonly RepeatRisk[] {
  const [update, home] = request.sites[0] as ExprInFile;
  const sites = new Set(request.sites.map(([e]) => e));
  const runBy = onceFor((e: Expr, file: FileFacts) => runOf(code, [[e, file]], ([at]) => sites.has(at)));
  const isWrite = (e: Expr, file: FileFacts): boolean =>
    e.kind === 'call' && (sites.has(e) || runBy(e, file).effects.some(({ kind }) => kind === 'inserts' || kind === 'changes'));
  const recordNear = onceFor((site: ExprInFile) => {
    const writes = cure.counts ? request.writesNear(site) : [];
    const inserted = writes.filter(({ kind }) => kind === 'inserts').flatMap(({ at }) => schemasInsertedAt(code, at));
    const children = code
      .gather(['schema'], associationsIn)
      .filter(({ macro, schema }) => macro !== 'belongs_to' && schema && inserted.includes(schema));
    return {
      inserted,
      rows: writes.flatMap(({ kind, via: [e, file] }) =>
        kind === 'changes' && file === site[1] && e.kind === 'call' && !cure.own.includes(e) ? e.args.slice(0, 1) : [],
      ),
      children: children.map(({ name }) => name),
      fields: [...cure.sums, ...writes.flatMap(cure.columnsOf)],
      stores: [update, ...writes.map(({ at: [e] }) => e).filter(isStoreCall)],
    };
  });

  function kindOf({ at, value, field }: Check, site: ExprInFile): RepeatRisk['kind'] | undefined {
    const [[, file], { fields, children, rows, inserted, stores }] = [site, recordNear(site)];
    const isCovered = (name?: string): boolean => file.path === home.path && cure.isCovered(value, name);
    const kindFor = (name: string) => (cure.sums.includes(name) ? 'limit' : 'check');
    if (field !== undefined) {
      const isRecord = fields.includes(field) || field === 'updated_at';
      return (isRecord && !isCovered(field)) ||
        (at.kind === 'field' && (children.includes(field) || rows.some((row) => sameValue(file, row, at))))
        ? kindFor(field)
        : undefined;
    }
    if (isWrite(at, file)) return undefined;
    const { effects, exprs: all } = runBy(at, file);
    const exprs = all.slice(0, maxCheckSize);
    const isQuery = effects.some(({ kind }) => kind === 'reads');
    const read = fieldsReadIn(exprs).find((name) => fields.includes(name) && !isCovered(isQuery ? undefined : name));
    if (read !== undefined) return kindFor(read);
    if (effects.length === 0 || isCovered() || cure.own.includes(at)) return undefined;
    const readsStore = effects.some(({ at: [e] }) => stores.some((write) => write !== e && usesSameStore(e, write)));
    const namesInserted = [...descendants(at), ...exprs.map(([e]) => e)].some((e) => e.kind === 'alias' && inserted.includes(e.name));
    if (readsStore || (isQuery && namesInserted)) return 'check';
    return isQuery || effects.some(({ at: [e] }) => isStoreCall(e)) ? 'possible check' : 'unknown call';
  }

  return request.sites.slice(0, maxSites).flatMap((site) =>
    checksBefore(site[1], site[0], (e) => cure.own.includes(e) || isWrite(e, site[1])).flatMap((check) => {
      const kind = kindOf(check, site);
      return kind ? riskAt(kind, [check.at, site[1]], check.field) : [];
    }),
  );
}

export function riskAt(kind: RepeatRisk['kind'], [e, file]: ExprInFile, field?: string): RepeatRisk {
  const range = e.kind === 'call' ? e.callee : e.range;
  return { kind, file, range, name: field ?? /^[^\s(]{0,50}/.exec(textOf(file, range))?.[0] ?? '' };
}

/** The fields that a call's functions read, filter by, or match in their heads. */
function fieldsReadIn([first, ...inner]: readonly ExprInFile[]): readonly string[] {
  const heads = inner.flatMap(([e, file]) => {
    const clause = parentOf(file, e);
    return clause?.kind === 'clause' && clause.body === e ? [...clause.patterns, ...(clause.guard ? [clause.guard] : [])] : [];
  });
  const filters = first?.[0].kind === 'call' ? first[0].args.flatMap((arg) => (arg.kind === 'list' ? arg.items : [])) : [];
  const isInResult = ([e, file]: ExprInFile): boolean => e.kind === 'pair' && parentOf(file, e)?.kind === 'map';
  const exprs = [...inner.filter((each) => !isInResult(each)).map(([e]) => e), ...heads.flatMap((e) => [...descendants(e)]), ...filters];
  return exprs.flatMap((e) => (e.kind === 'field' ? e.name : e.kind === 'pair' ? (atomOrTagOf(e.key) ?? []) : []));
}

const lineStartsOf = onceFor((file: FileFacts) => lineStarts(file.text));

const onePerLine = (risks: readonly RepeatRisk[]): readonly RepeatRisk[] =>
  distinctBy(risks, ({ file, range }) => `${file.path} ${lineAt(lineStartsOf(file), range.start)}`);
