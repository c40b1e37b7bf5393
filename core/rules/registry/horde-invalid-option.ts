import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf } from '../../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../../elixir/facts';
import { children, type Expr, isAlias } from '../../elixir/ir';
import { hordeOptions, ignoredOptions } from '../../libraries/horde';
import { withConflicts } from '../../lint/conflicts';
import { findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import { type Attempt, noEdit, offering } from '../../lint/edits/attempt';
import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { addOption, removeItem } from '../../lint/edits/lists';
import type { Context, Finding, Rule } from '../../lint/rule';
import { childrenIn, isSupervised } from '../../project/children';
import { isDependencyOlderThan, isUnreleased } from '../../project/project';
import { startSiteOf, startsIn } from '../../project/sites';
import { nearest } from '../../text/nearest';
import type { Range } from '../../text/positions';

export default {
  id: 'horde-invalid-option',
  summary: 'Horde is started with an option that it rejects or ignores.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit changes only options and module names that are written out here.',
  triggers: { words: ['Horde'] },

  check: (file, context) => findingsForVersion(context.project, 'horde', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isDependencyOlderThan(context.project, 'horde', '0.7') || isUnreleased(context.project, 'horde')) return;
  for (const start of startsIn(file)) {
    const known = hordeOptions.get(start.module);
    if (!known?.[0]) continue;
    const { given, isComplete } = startSiteOf(file, start);
    if (start.module === 'Horde.Registry' && given.keys?.constants.some((keys) => keys.startsWith(':') && keys !== ':unique'))
      yield {
        range: given.keys.range,
        message:
          'Unsupported `keys` option: Horde supports only `keys: :unique` and raises at startup. Use unique keys, or `:pg` for keys that processes share.',
        suggestions: () =>
          withConflicts(
            [{ range: start.at, message: 'Only one process could then register under a key. Move shared keys to `:pg`.' }],
            suggestFix('Use unique keys', given.keys && replace(given.keys.range, 'keys: :unique')),
          ),
      };
    const required = start.module === 'Horde.Registry' ? 'keys: :unique' : 'strategy: :one_for_one';
    if (isComplete && !given[known[0]])
      yield {
        range: start.at,
        message: `Missing required option: Horde raises at startup without \`${known[0]}\`. Add it to the options.`,
        suggestions: () => suggestFix(`Add ${required}`, addOption(file, start.options, required)),
      };
    for (const [name, { range }] of Object.entries(given)) {
      const unread = known.includes(name) ? undefined : adviceFor(name, known);
      if (unread !== undefined)
        yield {
          range,
          severity: 'info',
          basis: unknownNameBasisOf(name, known, name in ignoredOptions),
          message: `Unsupported option: \`${start.module}\` ignores \`${name}\`. ${unread}`,
          ...offering(() =>
            ignoredOptionSuggestions(
              file,
              name,
              range,
              known.filter((each) => !given[each]),
            ),
          ),
        };
    }
  }
  yield* checkOldSupervisorName(file, context);
}

function adviceFor(name: string, known: readonly string[]): string | undefined {
  const meant = name in ignoredOptions ? undefined : nearest(name, known);
  return meant === undefined ? ignoredOptions[name] : `Rename it to \`${meant}\`.`;
}

/** Suggests removing or renaming an ignored option. `shutdown` and `restart` are kept, because they need to be moved elsewhere. */
function ignoredOptionSuggestions(file: FileFacts, name: string, range: Range, unset: readonly string[]): Attempt {
  if (name in ignoredOptions)
    return name === 'partitions'
      ? suggestFix('Remove partitions', removeItem(file, range))
      : noEdit('This option must move elsewhere, and removing it would lose what it asks for.');
  const meant = file.text.startsWith(`${name}:`, range.start) ? nearest(name, unset) : undefined;
  return meant ? suggestFix(`Change to ${meant}`, replace({ start: range.start, end: range.start + name.length }, meant)) : [];
}

/** Whether the alias is a child's module, or the first of `module, :function, arguments`. Any other may be the name of a process. */
function isUsedAsModule(file: FileFacts, alias: Expr): boolean {
  const parent = parentOf(file, alias);
  const parts = parent ? children(parent) : [];
  const [next, third] = parts.slice(parts.indexOf(alias) + 1).map((e) => definitionOf(file, e));
  const isTuple = parent?.kind === 'tuple' && parts[0] === alias;
  const isApplied = isTuple || (parent?.kind === 'call' && /^(?:Kernel\.apply|:e?rpc\.\w+)$/.test(`${parent.module}.${parent.name}`));
  if (isApplied && next?.kind === 'atom' && third) return true;
  if (!isTuple) return isSupervised(file, alias);
  if (next?.kind === 'list') return next.items.some(({ kind }) => kind === 'pair') || isSupervised(file, parent);
  return childrenIn(file).some(({ range }) => range.start === parent.range.start);
}

/** Reports each use of the old module `Horde.Supervisor`: in calls, child specs and `use`. */
function* checkOldSupervisorName(file: FileFacts, { project }: Context): Iterable<Finding> {
  const old = 'Horde.Supervisor';
  if (codeAround(file, project).moduleNamed(old)) return;
  const places: Range[] = file.exprs.filter((e) => isAlias(e, old) && isUsedAsModule(file, e)).map((e) => e.range);
  const calls = [...file.calls.values()].flat().filter((call) => call.module === old && !call.local && !call.applied);
  places.push(...calls.map(({ callee, name }) => ({ start: callee.start, end: callee.end - name.length - 1 })));
  for (const { uses } of file.modules) for (const use of uses) if (use.module === old) places.push(use.range);
  for (const range of places.sort((a, b) => a.start - b.start)) {
    const at = range.start + file.text.slice(range.start, range.end).indexOf(old);
    const written = { start: at, end: at + old.length };
    yield {
      range,
      message: '`Horde.Supervisor` was renamed in Horde 0.7 and no longer exists. Use `Horde.DynamicSupervisor`.',
      ...(at >= range.start && {
        fix: { title: 'Rename to Horde.DynamicSupervisor', edits: [replace(written, 'Horde.DynamicSupervisor')] },
      }),
    };
  }
}
