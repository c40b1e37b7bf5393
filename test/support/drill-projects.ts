/** Applications made of the files in test/lab/drill. */
import { readFileSync } from 'node:fs';
import { type Files, mixExs } from './lab';

export const source = (name: string) => readFileSync(`test/lab/drill/${name}.ex`, 'utf8');

/** Returns an application made of the named files in test/lab/drill, whose supervisor starts `children`. */
export function shop(names: readonly string[], children: string, folder = ''): Files {
  const umbrella = 'build_path: "../../_build", deps_path: "../../deps", lockfile: "../../mix.lock", ';
  return {
    [`${folder}mix.exs`]: mixExs('shop', { project: `${folder && umbrella}xref: [exclude: [:mnesia]]`, application: 'mod: {Shop, []}' }),
    [`${folder}lib/shop.ex`]: `defmodule Shop do\n  def start(_, _), do: Supervisor.start_link([${children}], strategy: :one_for_one)\nend\n`,
    ...Object.fromEntries(names.map((name) => [`${folder}lib/${name}.ex`, source(name)])),
  };
}

/** Returns `path:line` of the first line that contains `text` in a file of test/lab/drill. */
export function locationOfText(name: string, text: string): string {
  const index = source(name)
    .split('\n')
    .findIndex((line) => line.includes(text));
  return `lib/${name}.ex:${index + 1}`;
}
