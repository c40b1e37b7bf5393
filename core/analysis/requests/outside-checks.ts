/** Finds the checks that an edit leaves outside its lock, and tells whether they test what the request writes. */

import { type FileFacts, onceFor, textOf } from '../../elixir/facts';
import { descendants, type Expr, keywordValue } from '../../elixir/ir';
import { bodiesCalledBy } from '../calls/callees';
import type { ExprInFile } from '../calls/references';
import { isStoreCall, usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { sameValue } from '../values/data-flow';
import { type CallEffect, runOf } from './call-effects';
import { type Check, checksBefore } from './earlier-checks';
import { checksInEarlierSteps } from './earlier-steps';
import { fieldsReadIn, headsOf, statesTestedIn } from './fields-read';
import { associationsIn, schemasInsertedAt } from './plain-inserts';
import type { BlindSpot, RequestTrace } from './request-trace';

/**
 * - `limit`: a check of the updated value itself.
 * - `attempt limit`: a check of the attempts that the update counts, or of a lock that they set.
 * - `old amount`: a caller passes the old value itself, such as an amount.
 * - `check`: a check of something else that the request writes. `more checks` is the first of those that are not listed.
 * - `old struct`: like `check`, but of a struct in memory, so that moving the check would not help.
 * - `filter`: like `check`, but a condition of a query whose rows are then used, and so must be locked too.
 * - `possible check`: a test of stored state, which is not known to be the same.
 * - `write`, `unknown call`: something that may record the request, where no check of it was found.
 */
export interface RepeatRisk extends Omit<BlindSpot, 'kind'> {
  readonly kind:
    | BlindSpot['kind']
    | 'limit'
    | 'attempt limit'
    | 'old amount'
    | 'filter'
    | 'old struct'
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
export const maxSites = 40;

/** Of a check's functions, only about this many expressions are read, nearest first. Further down, any field has some mention. */
const maxCheckSize = 400;

/** A function that is tested in a caller that is more calls away than this probably shares only a field's name with what the request writes. */
const maxCheckDistance = 4;

/** Classifies the checks that precede the update or its callers, and that the edit does not cover. The nearest come first. */
export function checksOutside(code: Code, request: RequestTrace, cure: Cure): readonly RepeatRisk[] {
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

  function kindOf(check: Check, site: ExprInFile): RepeatRisk['kind'] | undefined {
    const { at, value, field } = check;
    const [[, file], { fields, children, rows }] = [site, recordNear(site)];
    if (field === undefined) return kindOfCall(check, site);
    const isCovered = file.path === home.path && cure.isCovered(value, check.isFilter ? undefined : field);
    const isChanged = at.kind === 'field' && (children.includes(field) || rows.some((row) => sameValue(file, row, at)));
    const isRecord = fields.includes(field) || (field === 'updated_at' && !check.isFilter);
    if (!(isRecord && !isCovered) && !(isChanged && !check.isFilter)) return undefined;
    return cure.sums.includes(field) ? 'limit' : check.isFilter ? 'filter' : 'old struct';
  }

  function kindOfCall({ at, value, isFetch }: Check, site: ExprInFile): RepeatRisk['kind'] | undefined {
    const [[, file], { fields, inserted, stores }] = [site, recordNear(site)];
    const isCovered = (name?: string): boolean => file.path === home.path && cure.isCovered(value, name);
    if (sites.has(at)) return undefined;
    const { effects, exprs: all } = runBy(at, file);
    const [isStep, isQuery] = [isWrite(at, file), effects.some(({ kind }) => kind === 'reads')];
    const filters = at.kind === 'call' && !isStep ? at.args.flatMap((arg) => (arg.kind === 'list' ? arg.items : [])) : [];
    const exprs = [...filters.map((e): ExprInFile => [e, file]), ...all.slice(1, maxCheckSize)];
    // A function that writes, or that loads what the update is given, mentions many fields that it does not check.
    const read = isStep
      ? statesTestedIn(headsOf(at.kind === 'call' ? bodiesCalledBy(code, file, at) : []))
      : isFetch && isQuery
        ? statesTestedIn(exprs)
        : fieldsReadIn(exprs);
    const isOfQuery = isQuery && !isStep;
    const name = read.find((each) => fields.includes(each) && !isCovered(isOfQuery ? undefined : each));
    if (name !== undefined && !(isStep && cure.own.includes(at)))
      return cure.sums.includes(name) ? 'limit' : isOfQuery ? 'check' : 'old struct';
    if (effects.length === 0 || isCovered() || cure.own.includes(at)) return undefined;
    if (isStep) return at.kind === 'call' && keywordValue(at.args.at(-1), 'on_conflict') ? 'possible check' : undefined;
    const readsStore = effects.some(({ at: [e] }) => stores.some((write) => write !== e && usesSameStore(e, write)));
    if (isFetch && isQuery && !readsStore) return undefined;
    const namesInserted = [...descendants(at), ...exprs.map(([e]) => e)].some((e) => e.kind === 'alias' && inserted.includes(e.name));
    if (readsStore || (isQuery && namesInserted)) return 'check';
    return isQuery || effects.some(({ at: [e] }) => isStoreCall(e)) ? 'possible check' : 'unknown call';
  }

  const nearest = request.sites.slice(0, maxSites);
  const inSteps = checksInEarlierSteps(code, nearest, cure.sums).flatMap(({ at, field }) =>
    at[1].path === home.path && cure.isCovered(at[0], field) ? [] : riskAt('limit', at, field),
  );
  const inCallers = nearest.flatMap((site) =>
    checksBefore(site[1], site[0], (e) => cure.own.includes(e) || isWrite(e, site[1]))
      .toSorted((a, b) => b.at.range.start - a.at.range.start)
      .flatMap((check) => {
        const kind = kindOf(check, site);
        const isFar =
          check.field === undefined && (kind === 'check' || kind === 'old struct') && request.callsFrom(site).length > maxCheckDistance;
        return kind ? riskAt(isFar ? 'possible check' : kind, [check.at, site[1]], check.field) : [];
      }),
  );
  return [...inCallers, ...inSteps];
}

export function riskAt(kind: RepeatRisk['kind'], [e, file]: ExprInFile, field?: string): RepeatRisk {
  const range = e.kind === 'call' ? e.callee : e.range;
  return { kind, file, range, name: field ?? /^[^\s(]{0,45}/.exec(textOf(file, range))?.[0] ?? '' };
}
