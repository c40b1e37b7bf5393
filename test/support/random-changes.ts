/** Makes random changes to a project, like those a developer makes between two runs. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Returns a random integer from 0 to `below - 1`. */
export type Random = (below: number) => number;

export function randomFrom(seed: number): Random {
  let state = seed;
  return (below) => (state = (state * 48_271) % 2_147_483_647) % below;
}

const functionDefinitionPattern = /^ {2}defp? (?:.*, do: .*\n|.* do\n[\s\S]*?^ {2}end\n)/gm;

const configurations = [
  '{ "cluster": true }',
  '{ "cluster": false }',
  '{ "rules": { "rpc-infinite-timeout": "off", "told-before-commit": "error" } }',
  '{ "rpcWrappers": ["Shop.Remote.call"], "exclude": ["config"] }',
  '{ "overrides": [{ "files": ["lib/*/*.ex"], "rules": { "clock-wall-elapsed": "hint", "global-name-already-started": "off" } }] }',
];

/** Writes a project, and returns a function that makes one random change to it and returns a description of the change. */
export function changingProject(root: string, original: Readonly<Record<string, string>>, random: Random): () => string {
  const texts = new Map<string, string>();
  const put = (file: string, text: string | undefined): void => {
    const place = path.join(root, file);
    if (text === undefined) {
      texts.delete(file);
      rmSync(place, { force: true });
      return;
    }
    texts.set(file, text);
    mkdirSync(path.dirname(place), { recursive: true });
    writeFileSync(place, text);
  };
  for (const [file, text] of Object.entries(original)) put(file, text);

  const oneOf = <Item>(items: readonly Item[]): Item | undefined => items[random(Math.max(items.length, 1))];
  /** Builds a change that replaces one random match of `pattern`. */
  const inText = (pattern: RegExp, replacement: (match: string) => string) => (file: string, text: string) => {
    const match = oneOf([...text.matchAll(pattern)]);
    if (match) put(file, text.slice(0, match.index) + replacement(match[0]) + text.slice(match.index + match[0].length));
  };
  const anyFunction = (): string => oneOf(oneOf(Object.values(original))?.match(functionDefinitionPattern) ?? []) ?? '';
  const changes: Readonly<Record<string, (file: string, text: string) => void>> = {
    'insert a comment': inText(/^/gm, () => '# Moves what follows.\n'),
    'delete a line': inText(/^.*\n/gm, () => ''),
    'delete a function': inText(functionDefinitionPattern, () => ''),
    'add a function': inText(/^end\n/gm, (end) => anyFunction() + end),
    'rename a function': inText(/(?<=defp? )\w+/g, (name) => `${name}_too`),
    'rename a module': inText(/(?<=defmodule )[\w.]+/g, (name) => `Other.${name}`),
    'change a call': inText(/\b[A-Z][\w.]*\.[a-z_]\w*!?(?=\()/g, () => 'List.wrap'),
    'change a name': inText(/:[a-z_]+\b|\b[A-Z]\w+\b/g, (name) => `${name}x`),
    'delete a directive': inText(/^ *(?:use|import|alias) .*\n/gm, () => ''),
    'delete the file': (file) => put(file, undefined),
    'copy the file': (file, text) => put(file.replace(/\w+(?=\.exs?$)/, 'a_$&'), text),
    'rename the file'(file, text) {
      put(file, undefined);
      put(`${oneOf(['lib/moved', 'test', 'priv'])}/${path.basename(file)}`, text);
    },
    'change the configuration': () => put('.netsplit.json', oneOf([...configurations, undefined])),
    'change the formatter': () => put('.formatter.exs', `[line_length: ${oneOf([60, 98, 200])}]`),
    'change the version of OTP': () => put('.tool-versions', `erlang ${oneOf([22, 24, 27])}.1\n`),
    'undo all'() {
      for (const file of new Set([...texts.keys(), ...Object.keys(original)])) put(file, original[file]);
    },
  };
  return () => {
    const [name = '', change] = oneOf(Object.entries(changes)) ?? [];
    const [file = '', text = ''] = oneOf([...texts].filter(([each]) => !each.startsWith('.'))) ?? [];
    change?.(file, text);
    return `${name} (${file})`;
  };
}
