/** Words that tell a lease, lock or leadership from other things that expire. */

import { bindingOf } from '../../../analysis/bindings';
import { originsOf } from '../../../analysis/origins';
import { reachedFrom } from '../../../analysis/values';
import { functionWords, namesLease, wordsIn } from '../../../analysis/words';
import { callsTo, type FileFacts, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { type Expr, stringValue, tagOf } from '../../../elixir/ir';
import { purposeOf } from './purposes';
import type { TimeCheck } from './time-checks';
import { isRecorded } from './time-flow';

/** Expiries of which somebody outside decides, in wall-clock time: credentials and accounts. */
const outside = /^(?:jwks|tokens?|sessions?|users?)$/;

/** Whether the value is named after something whose expiry is decided elsewhere. */
export function outsideWords(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e);
  return [...namesOf(file, e), clause?.def.name ?? '', moduleOf(file, e)?.name ?? ''].some((name) =>
    wordsIn(name).some((word) => outside.test(word)),
  );
}

/** Whether the value, its function or the last part of its module is named after a lease, a lock or leadership. */
export function leaseWordsAround(file: FileFacts, at: Expr, e: Expr): boolean {
  const clause = functionClauseOf(file, at);
  const module = moduleOf(file, at)?.name.split('.').at(-1) ?? '';
  return [
    ...namesOf(file, e),
    clause?.def.name ?? '',
    tagOf(clause?.clause.patterns[0]) ?? '',
    module.replace(/Lock(?:s|er)$/, 'Lock'),
  ].some(namesLease);
}

/** Names of a point in time until which something holds, or at which it was granted. */
const untilWords = /expir|until|deadline|renew|acquired|granted|obtained/;
const waitingWords = /^(?:acquire|a?wait|retry|try|poll)$/;

/** A comparison decides something unless it is only shown; a difference has to be compared. */
const decides = (file: FileFacts, { expr, isDifference }: TimeCheck): boolean =>
  isDifference ? purposeOf(file, expr) === 'decides' : purposeOf(file, expr) !== 'shown';

/** Whether the check decides that a lease, a lock or leadership still holds; how long to wait for one is another question. */
export function decidesLease(file: FileFacts, check: TimeCheck): boolean {
  const { expr, time, trace } = check;
  if (!leaseWordsAround(file, expr, time) || outsideWords(file, time)) return false;
  const names = namesOf(file, time);
  if (names.some((name) => /^(?:inserted|updated)_at$/.test(name)) && !isRecorded(trace)) return false;
  if (names.some(namesLease)) return isRecorded(trace) || decides(file, check) || names.some((name) => untilWords.test(name));
  if (!trace.isStored && [...functionWords(file, expr)].some((word) => waitingWords.test(word))) return false;
  return names.some((name) => untilWords.test(name)) || (isRecorded(trace) && decides(file, check));
}

const livenessWords =
  /^(?:heartbeats?|beats?|pongs?|alive|dead|liveness|peers?|suspect(?:ed|s)?|unreachable|failover|election|follower|nodes?)$/;

/** Whether the check decides that a peer is dead, by the names around it and around the readings. */
export function decidesLiveness(file: FileFacts, check: TimeCheck): boolean {
  const { expr, time, trace } = check;
  const heads = [expr, ...trace.readings].flatMap((e) => {
    const own = functionClauseOf(file, e);
    const [message] = own?.clause.patterns ?? [];
    return [own?.def.name ?? '', tagOf(message) ?? (message?.kind === 'atom' ? message.value : '')];
  });
  const names = [...namesOf(file, time), ...trace.fields.keys(), ...heads, moduleOf(file, expr)?.name.split('.').at(-1) ?? ''];
  const own = functionClauseOf(file, expr);
  const disconnects = own !== undefined && callsTo(file, ['Node.disconnect', ':erlang.disconnect_node'], own).length > 0;
  return decides(file, check) && (disconnects || names.flatMap(wordsIn).some((word) => livenessWords.test(word)));
}

/** The names by which a value is reached: `lease.expiry` is `lease` and `expiry`, of a variable also what it was taken out of. */
export function namesOf(file: FileFacts, e: Expr): readonly string[] {
  const names = new Set<string>();
  reachedFrom([e], (at) => partsNamedIn(file, at, names));
  return [...names];
}

/** Adds the names that stand in `e` itself, and returns what else it is reached by. */
function partsNamedIn(file: FileFacts, e: Expr, names: Set<string>): readonly Expr[] {
  switch (e.kind) {
    case 'variable': {
      const source = bindingOf(file, e)?.source;
      names.add(e.name);
      if (source && 'path' in source) for (const at of source.path) if (at.step === 'key') names.add(at.key);
      return source?.from === 'value' && source.expr.kind !== 'variable' ? [source.expr] : [];
    }
    case 'field':
      names.add(e.name);
      return [e.subject];
    case 'access':
      names.add(e.key.kind === 'atom' ? e.key.value : (stringValue(e.key) ?? ''));
      return [e.subject];
    case 'call': {
      const looksUp = e.name === 'get' || e.name === 'fetch!';
      if (!looksUp) names.add(e.name);
      for (const argument of looksUp ? e.args : []) if (argument.kind === 'atom') names.add(argument.value);
      return looksUp ? e.args.filter((argument) => argument.kind !== 'atom') : [];
    }
    case 'binary':
      return [e.left, e.right];
    case 'attribute':
      names.add(e.name);
      return [];
    default:
      for (const origin of originsOf(file, e)) if (origin.kind === 'field') names.add(origin.name);
      return [];
  }
}
