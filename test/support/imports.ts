/** Reads the repository's TypeScript files and their imports, as text. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

export interface Import {
  /** A package by its name, or a file of the repository by its path without `.ts`. */
  readonly from: string;
  readonly isType: boolean;
  /** `all` for `* as name` and `import()`. */
  readonly names: readonly string[] | 'all';
}

/** The text of each file, by its path without `.ts`. */
export type Sources = ReadonlyMap<string, string>;

/** TypeScript files below a folder of the repository, relative to the repository, with `/`. */
export function sources(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  return files.map((file) => `${folder}/${file.split(path.sep).join('/')}`).sort();
}

export function readSources(folders: readonly string[]): Sources {
  return new Map(folders.flatMap(sources).map((file) => [file.slice(0, -'.ts'.length), readFileSync(file, 'utf8')]));
}

export function importsIn(file: string, text: string): readonly Import[] {
  const statements = text.matchAll(/^(?:import|export)\b([^'"`;]*?)\bfrom '([^']+)'|^import '([^']+)'|\bimport\('([^']+)'\)/gm);
  return [...statements].map(([, clause = '*', named, bare, dynamic]) => {
    const name = named ?? bare ?? dynamic ?? '';
    const listed = /\{([^}]*)\}/.exec(clause)?.[1]?.split(',') ?? [];
    return {
      from: name.startsWith('.') ? path.posix.join(path.posix.dirname(file), name) : name,
      isType: clause.startsWith(' type '),
      names: clause.includes('*') ? 'all' : listed.flatMap((each) => /^\s*(?:type )?(\w+)/.exec(each)?.[1] ?? []),
    };
  });
}

/** Returns the import cycles, as `a → b → a`. Type-only imports count. */
export function importCyclesIn(files: Sources): readonly string[] {
  const circles: string[] = [];
  const done = new Set<string>();
  const visit = (file: string, trail: readonly string[]): void => {
    const text = files.get(file);
    if (trail.includes(file)) circles.push([...trail.slice(trail.indexOf(file)), file].join(' → '));
    else if (text !== undefined && !done.has(file)) {
      for (const { from } of importsIn(file, text)) visit(files.has(from) ? from : `${from}/index`, [...trail, file]);
      done.add(file);
    }
  };
  for (const file of files.keys()) visit(file, []);
  return circles;
}

/** `file: name` for each exported value that no file imports and that its own file does not use. */
export function unusedExportsIn(files: Sources): readonly string[] {
  const imported = new Set(
    [...files].flatMap(([file, text]) =>
      importsIn(file, text).flatMap(({ from, names }) => {
        const target = files.has(from) ? from : `${from}/index`;
        return names === 'all' ? [target] : names.map((name) => `${target}: ${name}`);
      }),
    ),
  );
  return [...files].flatMap(([file, text]) => {
    if (imported.has(file)) return [];
    const code = text.replace(/^ *(?:\/\*\*|\*|\/\/).*/gm, '');
    return [...code.matchAll(/^export (?:async )?(?:function\*?|const|class) (\w+)/gm)].flatMap(([, name]) =>
      imported.has(`${file}: ${name}`) || code.split(new RegExp(`\\b${name}\\b`)).length > 2 ? [] : [`${file}: ${name}`],
    );
  });
}
