import { downgradeIfUnverified } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { adviceByInventedFunction, intendedFunctionName, knownModules, type UnknownFunction, unknownFunctions } from './analysis/exports';
import { callsWithoutSystem, isUnknownCrdtCall } from './analysis/known-mistakes';
import { renameFix, replacementSuggestions } from './edits/replacement';

export default {
  id: 'unknown-library-function',
  summary: 'Call to a function that the library does not export.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'No function of this version of the library is known to do the same with these arguments.',
  triggers: { calls: knownModules.map((module) => `${module}.*`) },

  *check(file, context) {
    const withoutSystem = callsWithoutSystem(file, context).map(({ call }) => call);
    for (const unknown of unknownFunctions(file, context)) {
      const { at } = unknown;
      if (at.kind === 'call' && (withoutSystem.includes(at) || isUnknownCrdtCall(file, at, context))) continue;
      const fix = renameFix(file, unknown);
      const finding = {
        range: at.kind === 'call' ? at.callee : at.range,
        message: `Undefined function: \`${unknown.module}.${unknown.name}/${unknown.arity}\` ${explainUnknownFunction(unknown)}.`,
        ...(fix ? { fix } : { suggestions: () => replacementSuggestions(file, unknown) }),
      };
      yield downgradeIfUnverified(finding, unknown.coverage, unknown.library === 'otp' ? 'Erlang/OTP' : unknown.library);
    }
  },
} satisfies Rule;

function explainUnknownFunction(unknown: UnknownFunction): string {
  const { module, name, exports, library, versions } = unknown;
  const [first, last] = [versions[0], versions.at(-1)];
  const where = `in ${library === 'otp' ? 'Erlang/OTP' : `\`${library}\``} ${first === last ? first : `${first} to ${last}`}`;
  const arities = exports.get(name);
  if (arities)
    return `does not exist ${where}, so the call raises. Pass ${joinWithOr(arities)} ${arities.join() === '1' ? 'argument' : 'arguments'}`;
  const meant = intendedFunctionName(unknown);
  const advice =
    adviceByInventedFunction[`${module}.${name}`] ??
    (meant === undefined || !exports.get(meant)?.includes(unknown.arity) ? 'Check the name in the docs' : `Call \`${meant}\``);
  return `does not exist ${where}, so the call raises. ${advice}`;
}

function joinWithOr(numbers: readonly number[]): string {
  return numbers.length < 2 ? numbers.join() : `${numbers.slice(0, -1).join(', ')} or ${numbers.at(-1)}`;
}
