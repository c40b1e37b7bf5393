/** Variables, attributes, functions and settings that an edit uses, and that do not exist. */

import { bindingAt, bindingOf } from '../../analysis/values/bindings';
import { calledFunction } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { ancestorsOf, callsTo, type FileFacts, findModule, functionClauseOf, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { queryModules } from '../../libraries/ecto';
import type { ProjectFacts } from '../../project/project';
import { contains } from '../../text/positions';
import { added, type Change, distinct, type Fault } from './change';

export const undefinedNames = (change: Change): readonly Fault[] => [
  ...added(change, (file) => distinct([...unboundIn(file), ...undefinedFunctionsIn(file)])),
  ...undefinedElsewhere(change),
  ...missingSettings(change),
];

function unboundIn(file: FileFacts): readonly Fault[] {
  return file.exprs.flatMap((e) => {
    if (e.kind === 'attribute' && !moduleOf(file, e)?.attributes.has(e.name))
      return { reason: `reads \`@${e.name}\`, which is not set`, name: `@${e.name}` };
    if (e.kind !== 'variable' || /^(?:_$|__|&)/.test(e.name) || bindingAt(file, e) || isMacroSyntax(file, e)) return [];
    if (!bindingOf(file, e)) return { reason: `uses the unbound variable \`${e.name}\``, name: e.name };
    return e.name.startsWith('_') ? { reason: `uses the underscored variable \`${e.name}\`` } : [];
  });
}

/** Whether a macro may give the name its meaning: `a` and `count` in a query, a pattern of `match?`, `binary` after `::`. */
export function isMacroSyntax(file: FileFacts, e: Expr): boolean {
  for (const above of ancestorsOf(file, e)) {
    if (above.kind === 'unary' && above.operator === '^') return false;
    if (above.kind === 'binary' && above.operator === '::' && contains(above.right.range, e.range)) return true;
    if (above.kind === 'call' && (queryModules.includes(above.module ?? '') || (isImported(file, above) && above.module !== 'Kernel')))
      return true;
  }
  return false;
}

const isImported = (file: FileFacts, call: Call): boolean => call.local && !calledFunction(file, call);

/** What every module can call beside `kernelFunctions`, and what the compiler or a `use` of OTP defines. */
const builtIn = /^(?:match\?|super|var!|unquote\w*|\w+_exported\?|binary_slice|is_non_struct_map|child_spec|module_info|__\w+__)$/;

/** Any other `use` may import or define what it likes. */
const usesOnlyOtp = ({ uses }: { readonly uses: readonly { readonly module: string }[] }): boolean =>
  uses.every(({ module }) => /^(?:GenServer|Agent|Task|Application|(?:Dynamic)?Supervisor)$/.test(module));

const signatureOf = (call: Call): string => `${call.local ? call.name : calledName(call)}/${call.args.length}`;
const undefinedCall = (call: Call): Fault => ({ reason: `calls \`${signatureOf(call)}\`, which does not exist`, name: call.name });
const allCalls = (file: FileFacts): readonly Call[] => [...file.calls.values()].flat().filter(({ name }) => !builtIn.test(name));

/** Calls that the file alone shows to be undefined. */
function undefinedFunctionsIn(file: FileFacts): readonly Fault[] {
  return allCalls(file).flatMap((call) => {
    if (call.module === 'Logger' && /^(?:debug|info|notice|warn|warning|error)$/.test(call.name))
      return /\b(?:require|import) Logger\b/.test(file.text) ? [] : { reason: 'logs without `require Logger`' };
    const caller = functionClauseOf(file, call)?.def.module;
    const home = call.local && call.module === undefined ? caller : findModule(file, call.module);
    const def = calledFunction(file, call);
    if (!home || (def && (call.local || def.kind !== 'defp')) || isMacroSyntax(file, call)) return [];
    const isClosed = usesOnlyOtp(home) && (!call.local || home.imports.every(({ only }) => only));
    return isClosed || home.functions.some(({ name }) => name === call.name) ? undefinedCall(call) : [];
  });
}

/** The calls that `find` returns only after the edit. Only these are looked up, as that parses other files. */
function newCalls({ before, after }: Change, find: (file: FileFacts) => readonly Call[], keyOf: (call: Call, file: FileFacts) => string) {
  const known = new Set(find(before).map((call) => keyOf(call, before)));
  return find(after).filter((call) => !known.has(keyOf(call, after)));
}

function undefinedElsewhere(change: Change): readonly Fault[] {
  const code = change.project?.code;
  return newCalls(change, allCalls, signatureOf).flatMap((call) => {
    const module = call.module === undefined || findModule(change.after, call.module) ? undefined : code?.moduleNamed(call.module);
    if (!module || !usesOnlyOtp(module)) return [];
    const { length } = call.args;
    const exists = code?.functionsNamed(calledName(call)).some((fn) => !fn.isPrivate && fn.minArity <= length && length <= fn.arity);
    return exists ? [] : undefinedCall(call);
  });
}

const readers = ['fetch_env!/2', 'compile_env!/2', 'get_env/2', 'compile_env/2'].map((name) => `Application.${name}`);

function readsWithoutDefault(file: FileFacts): readonly Call[] {
  return callsTo(file, [...readers, 'System.fetch_env!/1']).filter((call) => {
    const above = parentOf(file, call);
    return call.name.endsWith('!') || above?.kind !== 'binary' || above.operator !== '||';
  });
}

/** The application and the key of a setting, or the name of an environment variable. */
const namesRead = ({ args }: Call, file: FileFacts) => args.map((arg) => constantOf(file, arg)?.replace(/^:/, ''));

function missingSettings(change: Change): readonly Fault[] {
  const { after, project } = change;
  return newCalls(change, readsWithoutDefault, (call, file) => namesRead(call, file).join()).flatMap((call) => {
    const names = namesRead(call, after);
    const name = names.at(-1);
    if (!project || name === undefined || names.includes(undefined) || isSet(project, name, names.length > 1 ? names[0] : undefined))
      return [];
    // A fix adds the setting itself, where there is a file for it.
    const needsTemplate = names.length > 1 && project.textOf('config/runtime.exs') !== undefined;
    return { reason: `reads the setting \`${name}\`, which the project does not set`, name, needsTemplate };
  });
}

/** Without `app`, the name is that of an environment variable. */
function isSet(project: ProjectFacts, name: string, app: string | undefined): boolean {
  if (app === undefined) return project.deploymentFiles.some(({ text }) => text.includes(name));
  const isInProduction = project.config.some((e) => e.app === app && e.keys[0] === name && (e.environment ?? 'prod') === 'prod');
  return isInProduction || project.code.filesWith(['use Mix.Project', `${name}:`]).length > 0;
}
