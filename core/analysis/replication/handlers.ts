/** Lists the clauses of a server's callbacks, and looks them up by message or by field of the state. */

import { groupBy } from '../../elixir/facts';
import { countSteps } from '../../elixir/step-budget';
import type { Place } from '../../text/positions';
import { type CallSite, callSitesInFunction, stepAt } from '../calls/call-graph';
import { type KeyedList, keyedList } from '../calls/keyed-list';
import { type Code, onceForName } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';
import { anyField, type HandlerFacts, handlerFactsIn, keysOverlapping } from './state-changes';

/** A clause of a server's callback. */
export interface Handler extends HandlerFacts {
  readonly function: Summary;
  readonly sites: readonly CallSite[];
}

export const placeOfHandler = ({ function: { path }, range }: Handler): Place => ({ path, range });

const handlersMemo = onceForName<readonly Handler[]>();

export function handlersOf(code: Code, module: string): readonly Handler[] {
  const handlers = handlersMemo(code, module, () =>
    code
      .functionsOf(module)
      .filter(({ name }) => name.startsWith('handle_'))
      .flatMap((fn) => {
        const sites = groupBy(callSitesInFunction(fn), (site) => stepAt(site).clause);
        return code
          .gatherIn(fn.path, handlerFactsIn)
          .filter((facts) => facts.module === module && facts.name === fn.name)
          .map((facts) => ({ ...facts, function: fn, sites: sites.get(facts.clause) ?? [] }));
      }),
  );
  countSteps(handlers.length);
  return handlers;
}

type HandlerIndex<Key = string | undefined> = (code: Code, module: string, keys: readonly Key[]) => readonly Handler[];

function defineIndex(keysOf: (handler: Handler) => readonly (string | undefined)[]): HandlerIndex {
  const memo = onceForName<KeyedList<Handler>>();
  return (code, module, keys) => memo(code, module, () => keyedList(handlersOf(code, module), keysOf))(keys);
}

/** Defines a lookup of the handlers whose fields overlap the given ones, as in `fieldsOverlap`. */
export function defineFieldIndex(fieldsOf: (handler: Handler) => readonly string[]): HandlerIndex<string> {
  const index = defineIndex((handler) => fieldsOf(handler).flatMap((field) => [field, anyField]));
  return (code, module, fields) => index(code, module, keysOverlapping(fields));
}

/** The key `undefined` selects the clauses without a tag. */
export const handlersTagged = defineIndex(({ tags }) => (tags.length > 0 ? tags : [undefined]));

/** A key is the name of a callback, or `"name index"` for one of its clauses. */
export const handlersNamed = defineIndex(({ name, clause }) => [name, `${name} ${clause}`]);

export const handlersReturning = defineFieldIndex(({ returns }) => returns);
