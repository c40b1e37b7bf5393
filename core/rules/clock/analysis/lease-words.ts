/** Name-based heuristics that distinguish a lease, lock or leadership from other things that expire. */

import { bindingOf } from '../../../analysis/values/bindings';
import { branchesOf, reachedFrom } from '../../../analysis/values/data-flow';
import { isLogging } from '../../../analysis/values/logging';
import { hasWord, isLeaseName, splitIntoWords } from '../../../analysis/values/name-words';
import { originsOf } from '../../../analysis/values/origins';
import { ancestorsOf, type FileFacts, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { descendants, type Expr, stringValue, tagOf } from '../../../elixir/ir';
import { isClockReading } from './clocks';
import { purposeOf } from './purposes';
import type { TimeCheck } from './time-checks';
import { isOwnWallReading } from './time-flow';
import { limitsWait } from './wait-limits';

/** Matches words for credentials and accounts, whose expiry an external party sets in wall-clock time. */
const externalExpiryWords = /^(?:jwks|tokens?|sessions?|users?)$/;

/** Whether the value, its function or its module has one of the `externalExpiryWords` in its name. */
export function hasExternalExpiryName(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e);
  return [...accessNamesOf(file, e), clause?.def.name ?? '', moduleOf(file, e)?.name ?? ''].some((name) =>
    hasWord(name, externalExpiryWords),
  );
}

/**
 * Matches words for things that need real dates: certificates and tokens are valid between two dates, and a replay window must follow the
 * timestamps it accepts.
 */
const credentialWords = /^(?:certs?|certificates?|x509|token|jwt|signed|signature|issued|replay|nonces?)$/;

/** Whether the value, its function or its module is named after a credential. Token buckets are excluded. */
export function isCredential(file: FileFacts, e: Expr): boolean {
  const module = moduleOf(file, e)?.name.split('.').at(-1) ?? '';
  const words = [...accessNamesOf(file, e), functionClauseOf(file, e)?.def.name ?? '', module].flatMap(splitIntoWords);
  return words.some((word) => credentialWords.test(word)) && !words.some((word) => /^(?:bucket|refill(?:ed)?)$/.test(word));
}

/** Whether the value, its function, the handled message or the last part of the module name refers to a lease, a lock or leadership. */
function hasLeaseName(file: FileFacts, at: Expr, e: Expr): boolean {
  const { def, clause } = functionClauseOf(file, at) ?? {};
  const module = (moduleOf(file, at)?.name.split('.').at(-1) ?? '').replace(/Lock(?:s|er)$/, 'Lock');
  return [...accessNamesOf(file, e), def?.name ?? '', tagOf(clause?.patterns[0]) ?? '', module].some(isLeaseName);
}

/** Matches names for the time at which something expires or was granted. */
const expiryOrGrantWords = /expir|until|deadline|renew|acquired|granted|obtained/;
const waitingWords = /^(?:acquire|a?wait|retry|try|poll)$/;

/**
 * Whether the check affects behaviour. A comparison does unless its result is only displayed; a difference only if it reaches a comparison
 * or branch.
 */
export const affectsBehaviour = (file: FileFacts, { expr, isDifference }: TimeCheck): boolean =>
  isDifference ? purposeOf(file, expr) === 'decides' : purposeOf(file, expr) !== 'shown';

/** Whether the check decides if a lease, lock or leadership is still valid. Timeouts for acquiring one are excluded. */
export function decidesLease(file: FileFacts, check: TimeCheck): boolean {
  const { expr, time, trace } = check;
  if (!hasLeaseName(file, expr, time) || hasExternalExpiryName(file, time)) return false;
  const names = accessNamesOf(file, time);
  if (names.some((name) => /^(?:inserted|updated)_at$/.test(name)) && !isOwnWallReading(trace)) return false;
  const isNamedAsHeld = names.some((name) => hasWord(name, /^(?:lease|renew.*|acquired|granted|obtained|held|locked|valid)$/));
  const isStoredExpiry = trace.isStored && names.some((name) => name.includes('expir'));
  if (!isNamedAsHeld && (names.some((name) => hasWord(name, /^wait(?:ers?|ing)?$/)) || (!isStoredExpiry && limitsWait(file, check))))
    return false;
  if (names.some(isLeaseName))
    return isOwnWallReading(trace) || affectsBehaviour(file, check) || names.some((name) => expiryOrGrantWords.test(name));
  if (!names.some((name) => expiryOrGrantWords.test(name)) && throttlesOutput(file, expr, names)) return false;
  if (!trace.isStored && hasWord(functionClauseOf(file, expr)?.def.name ?? '', waitingWords)) return false;
  return names.some((name) => expiryOrGrantWords.test(name)) || (isOwnWallReading(trace) && affectsBehaviour(file, check));
}

/** Whether the check only throttles logs or metrics: the time is named accordingly, or the `if` only logs and resets that time. */
function throttlesOutput(file: FileFacts, check: Expr, names: readonly string[]): boolean {
  if (names.flatMap(splitIntoWords).some((word) => /^(?:log(?:ged)?|warn(?:ed|ing)?|report(?:ed)?|metrics?|alert(?:ed)?)$/.test(word)))
    return true;
  const branch = [...ancestorsOf(file, check)].find(({ kind }) => kind !== 'binary' && kind !== 'unary');
  if (branch?.kind !== 'if') return false;
  const parts = branchesOf(branch).flatMap((body) => [...descendants(body)]);
  const keys = parts.flatMap((e) => (e.kind === 'pair' && e.key.kind === 'atom' ? e.key.value : []));
  const acts = parts.filter((e) => e.kind === 'call' && !isClockReading(file, e, 'wall'));
  const onlyLogs = acts.length > 0 && acts.every(isLogging);
  return onlyLogs && keys.length > 0 && keys.every((key) => names.includes(key));
}

/**
 * Returns the names on the access path to a value: `lease` and `expiry` for `lease.expiry`. For a variable, includes the names in the
 * expression it was bound from.
 */
export function accessNamesOf(file: FileFacts, e: Expr): readonly string[] {
  const names = new Set<string>();
  reachedFrom([e], (at) => collectAccessNames(file, at, names));
  return [...names];
}

/** Adds the names that appear directly in `e` to `names`, and returns the expressions to visit next. */
function collectAccessNames(file: FileFacts, e: Expr, names: Set<string>): readonly Expr[] {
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
