/**
 * Lists all that a request does: the function around an update, its callers, and what they call.
 *
 * Two overlapping duplicates of a racy update write the same value, but after any cure both count. That is wrong for a request that may
 * happen only once, and such a request has to record that it happened. So an edit must know each of the request's reads and writes.
 */

import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  type FunctionDef,
  firstFound,
  functionClauseOf,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';
import { once } from '../../incremental/reads';
import { contains, type Range } from '../../text/positions';
import { hiddenCallerOf } from '../calls/hidden-callers';
import { type ExprInFile, referencesTo } from '../calls/references';
import type { Code } from '../summaries/project-code';
import { precedes, reachedFrom } from '../values/data-flow';
import { type CallEffect, isInvocation, maxFunctions, runOf } from './call-effects';
import { gateAdmittingOnce } from './once-only-gates';
import { mayHaveSender } from './senders';

export interface Effect extends CallEffect {
  /** False if it runs after the update. */
  readonly isEarly: boolean;
}

/** A place where a request may be checked before it reaches the callers that can be listed. */
export interface BlindSpot {
  readonly kind: 'hidden caller' | 'many callers' | 'sender' | 'recording gate' | 'gate' | 'unknown gate';
  readonly file: FileFacts;
  readonly range: Range;
  readonly name: string;
}

export interface RequestTrace {
  /** The update, and each call that leads to it. */
  readonly sites: readonly ExprInFile[];
  effects(): readonly Effect[];
  /** `site`, and the calls that lead from it to the update. */
  callsFrom(site: ExprInFile): readonly ExprInFile[];
  /** The writes in the function around `site`, in those between it and the update, and in its direct callers. */
  writesNear(site: ExprInFile): readonly CallEffect[];
  hiddenCaller(): BlindSpot | undefined;
  sender(): BlindSpot | undefined;
  gate(): BlindSpot | undefined;
}

const maxDirectCallers = 10;

/** Describes the request around `update`, which adds to `fields`. The calls in `own` are left out, with all that they run. `isUnasked` is for an edit that `--fix` applies, for which any doubt about a caller counts. */
export function requestAround(
  code: Code,
  update: ExprInFile,
  fields: readonly string[],
  own: readonly Expr[] = [],
  isUnasked = false,
): RequestTrace {
  const seen = new Map<FunctionDef, FileFacts>();
  const callees = new Map<Expr, ExprInFile>();
  const sites = [
    ...reachedFrom([update], (site) => {
      const [e, file] = site;
      const def = functionClauseOf(file, e)?.def;
      if (!def || seen.has(def) || seen.size > maxFunctions) return [];
      seen.set(def, file);
      const callers = referencesTo(code, file, def);
      for (const [caller] of callers) callees.set(caller, site);
      return callers;
    }),
  ];
  const references = sites.map(([e]) => e);
  const skipped = new Set([...own, ...references.slice(1)]);
  const effectsOn = (isEarly: boolean): readonly Effect[] => {
    const start = sites.flatMap((site) => invocationsBeside(site, isEarly));
    return runOf(code, start, ([e]) => skipped.has(e)).effects.map((effect) => ({ ...effect, isEarly }));
  };
  const effects = once(() => [...effectsOn(true), ...effectsOn(false)]);
  const writesBeside = onceFor((site: ExprInFile) => {
    const start = [true, false].flatMap((isEarly) => invocationsBeside(site, isEarly));
    const writes = runOf(code, start, ([e]) => skipped.has(e)).effects.filter(({ kind }) => kind !== 'reads');
    // A run enters each function once, but each call of `update_order/2` sets its own columns.
    return writes.flatMap((write) => {
      const name = calledName(write.via[0]);
      const others = write.at === write.via || name === '' ? [] : start.filter(([e]) => e !== write.via[0] && calledName(e) === name);
      return [write, ...others.map((via) => ({ ...write, via }))];
    });
  });
  const callsFrom = (site: ExprInFile): readonly ExprInFile[] => [
    ...reachedFrom([site], ([e]) => [callees.get(e)].filter((each) => each !== undefined)),
  ];
  const writesNear = (site: ExprInFile): readonly CallEffect[] => {
    return [...callsFrom(site), ...sites.filter(([e]) => callees.get(e) === site).slice(0, maxDirectCallers)].flatMap((each) =>
      writesBeside(each),
    );
  };
  const hiddenCaller = once(() => {
    if (seen.size > maxFunctions) return spotAtHead('many callers', update);
    return firstFound([...seen], ([def, home]): BlindSpot | undefined => {
      const [e, file] = hiddenCallerOf(code, home, def, references, isUnasked) ?? [];
      return e && file && { kind: 'hidden caller', file, range: e.range, name: def.name };
    });
  });
  const sender = once(() => firstFound(sites, (site) => (mayHaveSender(code, site) ? spotAtHead('sender', site) : undefined)));
  const gate = once((): BlindSpot | undefined => {
    const found = gateAdmittingOnce(code, sites, effects(), fields, isUnasked);
    return (
      found && {
        kind: !found.clauses ? 'unknown gate' : found.keepsRecord ? 'recording gate' : 'gate',
        file: found.file,
        range: found.range,
        name: found.name,
      }
    );
  });
  return { sites, effects, callsFrom, writesNear, hiddenCaller, sender, gate };
}

function invocationsBeside([site, file]: ExprInFile, isEarly: boolean): readonly ExprInFile[] {
  const clause = functionClauseOf(file, site);
  // A call that is given the site in a function, as in `once(key, fn -> … end)`, also runs before it.
  const runners = [site, ...ancestorsOf(file, site)]
    .filter(({ kind }) => kind === 'fn' || kind === 'capture')
    .map((e) => parentOf(file, e));
  // The conditions of a `cond` run up to the clause that is taken, although each is in a branch of its own.
  const conditions = [...ancestorsOf(file, site)]
    .flatMap((above) => (above.kind === 'cond' ? above.clauses.flatMap(({ patterns }) => patterns) : []))
    .filter(({ range }) => range.end <= site.range.start);
  const isBefore = (e: Expr): boolean => precedes(file, e, site) || conditions.some(({ range }) => contains(range, e.range));
  const isOnSide = (e: Expr): boolean =>
    isEarly ? e === site || runners.includes(e) || isBefore(e) : e !== site && precedes(file, site, e);
  return (clause ? exprsIn(file, clause) : file.exprs).filter((e) => isInvocation(e) && isOnSide(e)).map((e): ExprInFile => [e, file]);
}

export function spotAtHead(kind: BlindSpot['kind'], [e, file]: ExprInFile): BlindSpot {
  const clause = functionClauseOf(file, e);
  return { kind, file, range: clause?.nameRange ?? e.range, name: clause?.def.name ?? 'receive' };
}

/** Whether all that the request reads and writes is known. The cheapest questions come first. */
export const isFullyKnown = (request: RequestTrace): boolean =>
  !request.hiddenCaller() && !request.sender() && request.effects().every(({ kind }) => kind !== 'unknown') && !request.gate();

/** The effects that may change stored state. */
export const writesOf = (request: RequestTrace): readonly Effect[] => request.effects().filter(({ kind }) => kind !== 'reads');

/** What the request writes beside the updates in `own`. An update through a function counts as the first row that the function changes. */
export function otherWritesOf(request: RequestTrace, own: readonly Expr[]): readonly Effect[] {
  const writes = writesOf(request);
  const updates = own.map((call) => writes.find(({ kind, via: [e] }) => kind === 'changes' && e === call));
  return writes.filter((write) => !updates.includes(write));
}
