/** Sums up what each case runs. It hashes the generated project, since recipes and snippets combine and rewrite their templates. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Case, Mutant } from './cases';
import { createProject } from './project';

export interface Fingerprint {
  readonly project: string;
  readonly mutants: readonly Mutant[];
}

/** By the name of the case. */
export type Fingerprints = Readonly<Record<string, Fingerprint>>;

/** A case whose project cannot be generated gets no fingerprint. It is then selected, and its run reports the error. */
export async function fingerprintsOf(cases: readonly Case[]): Promise<Fingerprints> {
  const fingerprints: Record<string, Fingerprint> = {};
  for (const one of cases) {
    const project = await createProject(one).catch(() => undefined);
    if (project) fingerprints[one.name] = { project: hashOfProject(project.root), mutants: one.mutants ?? [] };
  }
  return fingerprints;
}

/** Ignores the time in a migration's name, and `case.json`, so that a new mutant does not change the hash. */
export function hashOfProject(root: string): string {
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((file) => file !== 'case.json' && statSync(path.join(root, file)).isFile())
    .sort()
    .map((file) => [file.replace(/\b\d{14}_/, ''), readFileSync(path.join(root, file), 'base64')]);
  return createHash('sha256').update(JSON.stringify(files)).digest('hex');
}
