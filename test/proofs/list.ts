/**
 * Lists the proofs: modules that must fail in the lab before a rule's edit and pass after it. A batch is a Mix project with one race file
 * or drill file, and each file in its `lib/proofs` is a proof.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The folder below test/proofs: `npm run test:all` runs `ci`, and `npm run test:hex` runs `hex`. */
export type ProofSuite = 'ci' | 'hex';

export interface Proof {
  /** `RULE` or `RULE.FORM`: the name of its file, and of its race or invariant. */
  readonly name: string;
  readonly rule: string;
  /** The path relative to the batch's directory. */
  readonly file: string;
  /** Substrings that must all occur in one failure that the lab reports before the edit. */
  readonly failure: readonly string[];
}

export interface Batch {
  readonly name: string;
  readonly directory: string;
  readonly command: 'race' | 'drill';
  readonly proofs: readonly Proof[];
}

export function batchesOf(suite: ProofSuite): readonly Batch[] {
  const folder = path.resolve('test/proofs', suite);
  return readdirSync(folder).map((name) => {
    const directory = path.join(folder, name);
    const command = existsSync(path.join(directory, 'test/netsplit/proofs.race.exs')) ? 'race' : 'drill';
    const proofs = readdirSync(path.join(directory, 'lib/proofs')).map((file) => proofIn(directory, `lib/proofs/${file}`));
    return { name, directory, command, proofs };
  });
}

/** Maps each rule id to the lab commands (`race`, `drill`) that prove its edit. */
export function provingCommands(): ReadonlyMap<string, readonly Batch['command'][]> {
  const commands = new Map<string, readonly Batch['command'][]>();
  for (const { command, proofs } of [...batchesOf('ci'), ...batchesOf('hex')])
    for (const { rule } of proofs) commands.set(rule, [...new Set([...(commands.get(rule) ?? []), command])].sort());
  return commands;
}

function proofIn(directory: string, file: string): Proof {
  const name = path.basename(file, '.ex');
  const failure = /^# Fails with: (.+)/.exec(readFileSync(path.join(directory, file), 'utf8'))?.[1];
  if (!failure) throw new Error(`${path.join(directory, file)}:1: Begin with \`# Fails with: PARTS … OF THE FAILURE\`.`);
  return { name, rule: name.replace(/\..*/, ''), file, failure: failure.split(' … ') };
}
