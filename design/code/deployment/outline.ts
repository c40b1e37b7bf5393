/** Reads YAML by its indentation. Unlike a parser, this accepts Helm templates, and adds nothing to the editor's bundles. */

/** The entries of a mapping, each with the source of its value. A mapping in braces must be on one line. */
export function entriesIn(text: string): readonly (readonly [key: string, value: string])[] {
  const [, inline] = /^\{(?!\{)(.*)\}$/.exec(text.trim()) ?? [];
  const lines = inline?.split(/,(?![^{]*\})/).map((item) => item.trim()) ?? text.split('\n');
  const entries: [string, string][] = [];
  let depth: number | undefined;
  for (const line of lines) {
    const [, indentation, key, value = ''] = /^( *)["']?([\w./<-]+)["']?:( .*)?$/.exec(line) ?? [];
    depth ??= indentation?.length;
    const last = entries.at(-1);
    if (key !== undefined && indentation?.length === depth) entries.push([key, value]);
    else if (last) last[1] += `\n${line}`;
  }
  return entries;
}

/** The source of the value at a path of keys; empty where there is none. */
export function sourceAt(text: string, ...path: readonly string[]): string {
  return path.reduce((source, key) => entriesIn(source).find(([name]) => name === key)?.[1] ?? '', text);
}

/** The value at a path of keys, if it is a plain name or number. Such a value needs no escaping in generated files. */
export function nameAt(text: string, ...path: readonly string[]): string | undefined {
  return /^["']?([\w.-]+)["']?$/.exec(sourceAt(text, ...path).trim())?.[1];
}

/** Removes the comments of YAML, TOML or a shell script, and carriage returns. */
export function withoutComments(text: string): string {
  return text.replace(/(?:^|[ \t])#.*|\r/gm, '');
}
