/** Checks that what each node stores at its boot is the same on all. It must come from the release, its settings or a shared service. */

import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { calledFunction } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { everything, type Selectors } from '../../../../analysis/values/flow/parts';
import { calledName, keywordValue } from '../../../../elixir/ir';
import { bootInputs, isFreshResult, isNodeVariable, isSharedVariable } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';
import { isKnownCall } from './known-calls';
import type { At, Tie } from './tie';

/** A path that makes a call a source, while the trace goes on through it. */
const asCall: Selectors = ['call'];

interface Input {
  readonly calls: string;
  /** The name of the variable, or the key of the setting, that the call reads. */
  readonly name?: string | undefined;
}

const readsVariable = /^System\.(?:get|fetch)_env/;
const readsSetting = /^Application\.(?:get|fetch)_env/;

const inputs = defineFlow<Input>('inputs of values stored at boot', {
  from: (file, e, path) =>
    path === asCall && e.kind === 'call' && { calls: calledName(e), name: constantOf(file, e.args[e.module === 'System' ? 0 : 1]) },
  besides: (file, e) => (e.kind === 'call' && e.module && !calledFunction(file, e) ? [[e, asCall]] : []),
  isComputed: true,
});

type Advice = Pick<Tie, 'message' | 'isUncertain'>;

/** Returns what to do about the first input of the values that is not known to be the same on each node. */
export function ownInputAdvice(code: Code, values: readonly At[]): Advice | undefined {
  const isSame = (calls: string): boolean =>
    code.functionsNamed(calls).length > 0 ||
    (!isFreshResult(calls) && (utilityModules.has(splitName(calls).module) || bootInputs.test(calls) || isKnownCall(code, { calls })));
  const inputsOf = (all: readonly At[]) =>
    all.flatMap(({ file, e }) => inputs.into(file, e, code, [everything]).sources).map(({ found }) => found);
  const direct = inputsOf(values);
  const keys = direct.flatMap(({ calls, name }) => (name && readsSetting.test(calls) ? name : []));
  const all = keys.length > 0 ? [...direct, ...inputsOf(runtimeSettingsOf(code, keys))] : direct;
  const own = all.find(({ calls }) => !isSame(calls));
  if (own)
    return {
      message: `Give all nodes the same value for this, since each computes its own from \`${own.calls}\` at boot.`,
      isUncertain: !isFreshResult(own.calls),
    };
  return variableAdvice(all.flatMap(({ calls, name }) => (readsVariable.test(calls) ? [name] : [])));
}

/** `names` has the variables as they are written, and undefined for a computed one. */
export function variableAdvice(names: readonly (string | undefined)[]): Advice | undefined {
  const unshared = names.map((name) => name?.replaceAll('"', '') ?? '').filter((name) => !isSharedVariable(name));
  const own = unshared.find(isNodeVariable) ?? unshared[0];
  if (own === undefined) return undefined;
  return {
    message: `Check that ${own ? `\`${own}\`` : 'this variable'} is the same on every node, since a shared process reads that of the node where it runs.`,
    isUncertain: !isNodeVariable(own),
  };
}

/** Returns what the configuration that each node evaluates at its boot gives to these keys. */
export const runtimeSettingsOf = (code: Code, keys: readonly string[]): readonly At[] =>
  code.filesWith(['config']).flatMap(({ path }) => {
    const file = /(?:^|\/)config\/(?:runtime|releases)\.exs$/.test(path) ? code.factsAt(path) : undefined;
    if (!file) return [];
    return file.exprs.flatMap((call) => {
      const [, second, third] = call.kind === 'call' && call.name === 'config' ? call.args : [];
      const values = keys.map((key) => (third ? constantOf(file, second) === key && third : keywordValue(second, key.slice(1))));
      return values.flatMap((e) => (e ? { file, e } : []));
    });
  });
