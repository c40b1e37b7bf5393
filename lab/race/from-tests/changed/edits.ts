/**
 * Finds the functions, attributes, tests and module bodies that differ between two versions of some files. Code that only moved between
 * files counts as unchanged.
 */
import type { SourceFile } from './code';
import { expandAliases, unitNode } from './graph';

function fingerprintsByNode(files: readonly SourceFile[]): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const file of [...files].sort((a, b) => (a.path < b.path ? -1 : 1))) {
    const attributes = new Map<string, string>();
    for (const unit of file.units) {
      const node = unitNode(file, unit);
      // Include resolved aliases and attribute values: if they change, the same text means something else.
      const names = [...unit.calls.map(([module]) => module), ...unit.mentions];
      const modules = names.flatMap((name) => [...expandAliases(name, unit.module, file.names.aliases)].sort());
      const values = unit.locals.flatMap((name) => attributes.get(`${unit.module} ${name}`) ?? []);
      if (unit.kind === 'attribute') attributes.set(node, unit.digest);
      found.set(node, `${found.get(node) ?? ''}${[unit.digest, ...modules, ...values].join()};`);
    }
  }
  return found;
}

/** Returns the call graph nodes whose code was added, changed or removed. */
export function editedNodes(former: readonly SourceFile[], present: readonly SourceFile[]): readonly string[] {
  const [before, now] = [fingerprintsByNode(former), fingerprintsByNode(present)];
  return [...new Set([...now.keys(), ...before.keys()])].filter((node) => before.get(node) !== now.get(node));
}
