/** Extracts listings from generated code for the evaluation: setup, test commands and public calls. */

import { withMaskedGroups } from '../../core/elixir/tokens';
import { dependencyText } from '../code/mix-file';
import type { GeneratedCode } from '../code/types';
import type { Listing } from './types';

/** Returns listings of the dependencies, settings and supervisor children to add. */
export function configurationOf(
  { dependencies, configuration, children = [], manual = [] }: GeneratedCode,
  app: string,
): readonly Listing[] {
  return [
    { path: 'mix.exs', text: dependencies.map(dependencyText).join(',\n') },
    ...configuration,
    { path: `lib/${app}/application.ex`, text: children.join(',\n') },
    ...manual.map(({ path, text, what }) => ({ path, text: `# ${what}\n${text}` })),
  ].filter(({ text }) => text.trim() !== '');
}

/** Returns the command, in backticks, that runs each generated drill. */
export function generatedTests({ files, drillFlags = [] }: GeneratedCode): readonly { readonly command: string; readonly what: string }[] {
  const drills = files.filter(({ path }) => path.endsWith('.drill.exs'));
  return drills.map(({ path, what }) => ({ command: `\`netsplit drill ${[path, ...drillFlags].join(' ')}\``, what }));
}

/** Functions that a supervisor calls, and not the application. */
const lifecycleFunctionPattern = /^(?:start_link|child_spec|setup|init|terminate|handle_\w+)$/;

/**
 * Lists an example call of each public function in the main module, except callbacks and `@doc false`, under the first paragraph of its
 * `@doc`.
 */
export function exampleCallsOf({ files: [main] }: GeneratedCode): Listing | undefined {
  const module = main && /^defmodule (\S+) do$/m.exec(main.text)?.[1];
  if (!main || module === undefined) return undefined;
  const calls = new Map<string, string>();
  const seen = new Set<string>();
  // After the split at `def`, a function's attributes are at the end of the preceding part.
  const parts = main.text.split(/^ {2}def /m);
  parts.slice(1).forEach((part, index) => {
    const name = /^[\w?!]+/.exec(part)?.[0] ?? '';
    const attributes = attributesAtEnd(parts[index] ?? '');
    const isHidden = /^ {2}@(?:impl|doc false)/m.test(attributes) || lifecycleFunctionPattern.test(name);
    if (!isHidden && !seen.has(name))
      calls.set(name, `${docSummaryComment(attributes)}${module}.${name}(${parametersOf(part.slice(name.length))})`);
    seen.add(name);
  });
  return calls.size === 0 ? undefined : { path: main.path, text: [...calls.values()].join('\n\n') };
}

/** Drops everything before the last `defp`, so that a private function's attributes are not attributed to the next public one. */
function attributesAtEnd(text: string): string {
  return text.slice(Math.max(0, text.lastIndexOf('\n  defp ')));
}

function docSummaryComment(attributes: string): string {
  const start = attributes.lastIndexOf('\n  @doc "');
  if (start < 0) return '';
  const doc = attributes.slice(start + '\n  @doc '.length);
  const text = doc.startsWith('"""') ? doc.slice(3, doc.indexOf('"""', 3)) : doc.slice(1, doc.indexOf('"\n'));
  const [paragraph = ''] = text.trim().split('\n\n');
  return paragraph
    .split('\n')
    .map((line) => `# ${line.trim()}\n`)
    .join('');
}

/** The parameters that a caller must give, from the text that follows a function's name. */
function parametersOf(head: string): string {
  const [, { length } = ''] = /^\((_*)\)/.exec(withMaskedGroups(head.split('\n\n', 1)[0] ?? '')) ?? [];
  const parameters = head.slice(1, 1 + length);
  return [...withMaskedGroups(parameters).matchAll(/(?:<<[^<>]*>>|[^,])+/g)]
    .map(({ index, 0: found }) => parameters.slice(index, index + found.length))
    .filter((parameter) => !parameter.includes('\\\\'))
    .map((parameter) => (parameter.split(' = ').at(-1) ?? '').trim().replace(/^_/, ''))
    .join(', ');
}
