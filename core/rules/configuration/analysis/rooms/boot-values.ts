/** Checks that what each node stores at its boot is the same on all. It must come from the release, its settings or a shared service. */

import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { calledFunction } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { everything, type Selectors } from '../../../../analysis/values/flow/parts';
import { calledName, keywordValue } from '../../../../elixir/ir';
import { bootInputs, isFreshResult } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';
import { isKnownCall } from './known-calls';
import type { At } from './tie';

/** A path that makes a call a source, while the trace goes on through it. */
const asCall: Selectors = ['call'];

const inputs = defineFlow<string>('inputs of values stored at boot', {
  from: (_, e, path) => path === asCall && calledName(e),
  besides: (file, e) => (e.kind === 'call' && e.module && !calledFunction(file, e) ? [[e, asCall]] : []),
  isComputed: true,
});

/** Returns a call behind the values that is not known to give each node the same result. */
export function ownInputOf(code: Code, values: readonly At[]): string | undefined {
  const isSame = (calls: string): boolean =>
    code.functionsNamed(calls).length > 0 ||
    (!isFreshResult(calls) && (utilityModules.has(splitName(calls).module) || bootInputs.test(calls) || isKnownCall(code, { calls })));
  return values.flatMap(({ file, e }) => inputs.into(file, e, code, [everything]).sources).find(({ found }) => !isSame(found))?.found;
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
