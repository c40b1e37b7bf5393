/** The cases that run generated code on its real libraries: a folder each in `cases`, with a `case.json`. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Answers } from '../../design/decide/questions';

/** Replaces a text that the project's file holds exactly once. */
export interface Edit {
  readonly file: string;
  readonly find: string;
  /** Default: nothing. */
  readonly replace?: string;
}

/** Removes the line that provides a guarantee. */
export interface Mutant extends Edit {
  /** The name of the test or drill that must then fail. */
  readonly fails: string;
}

export interface Case {
  readonly name: string;
  /** `test:hex` runs every case. CI runs those of `ci`, which may need only OTP, `:ra` and Khepri. */
  readonly suite: 'ci' | 'hex';
  /** The wizard's recipes by name: `"stock": "ra inventory"` writes `Shop.Stock`. */
  readonly recipes?: Readonly<Record<string, string>>;
  /** The answers with which the wizard writes the recipes. */
  readonly answers?: Answers;
  /** Snippet prefixes by the file that gets them. */
  readonly snippets?: Readonly<Record<string, string>>;
  /** Templates of quick fixes, as paths in this repository, by the file that gets them. */
  readonly templates?: Readonly<Record<string, string>>;
  /** Applications to start besides the recipes' packages. */
  readonly applications?: readonly string[];
  /** Whether PostgreSQL gets a streaming replica, at `REPLICA_DATABASE_URL`. */
  readonly replica?: boolean;
  /** Children to start before the recipes' own. */
  readonly children?: readonly string[];
  /** What a user changes in the generated code. */
  readonly edits?: readonly Edit[];
  /** Whether the drills that the wizard writes run too. */
  readonly generatedDrills?: boolean;
  readonly mutants?: readonly Mutant[];
}

export const casesFolder = path.resolve('test/generated/cases');

export const cases: readonly Case[] = readdirSync(casesFolder).map((name) => ({
  name,
  ...JSON.parse(readFileSync(path.join(casesFolder, name, 'case.json'), 'utf8')),
}));

export const isOfMnesia = ({ name }: Case): boolean => name.startsWith('mnesia');
