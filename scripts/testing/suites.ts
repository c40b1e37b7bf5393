// The folders below test/ that hold tests, and what each needs.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import * as editor from '../../test/e2e/host/machine';
import { elixirMissing } from '../../test/support/machine/elixir';
import { neovimMissing } from '../../test/support/machine/neovim';
import { hexMissing, labMissing, postgresMissing } from '../../test/support/machine/postgres';
import { root } from '../root';

export interface Suite {
  readonly name: string;
  /** What it drives: the bundles in dist/, or the packaged extension too. */
  readonly needs?: 'product' | 'extension';
  /** Why it cannot run on this machine, if it cannot. `npm test` runs only the suites without this function. */
  readonly missing?: () => string | undefined;
  /** It needs the network. */
  readonly downloads?: boolean;
  /** The timeout of a file, where it is not ten minutes. */
  readonly minutes?: number;
}

export const suites: readonly Suite[] = [
  { name: 'unit' },
  { name: 'lsp', needs: 'product' },
  { name: 'cli', needs: 'product' },
  { name: 'releases', needs: 'product' },
  { name: 'acceptance', needs: 'product' },
  { name: 'e2e', needs: 'extension', missing: editor.missing, downloads: 'DISPLAY' in process.env, minutes: 15 },
  { name: 'lab', needs: 'product', missing: labMissing, minutes: 15 },
  { name: 'elixir', needs: 'product', missing: elixirMissing },
  { name: 'install', missing: () => undefined, downloads: true },
  { name: 'action', needs: 'product', missing: elixirMissing, downloads: true },
  { name: 'page', needs: 'product', missing: editor.chromiumMissing },
  { name: 'sql', missing: postgresMissing },
  { name: 'editors', needs: 'product', missing: neovimMissing },
];

/** Files that need only Node, but take too long for `npm test`. The longest are first, so that no core waits for one at the end. */
export const longFiles: readonly string[] = [
  'test/unit/growth.test.ts',
  'test/unit/decide.test.ts',
  'test/cli/generated-code.test.ts',
  'test/unit/cache.test.ts',
  'test/cli/mcp.test.ts',
  'test/unit/rewrites.test.ts',
  'test/cli/cache.test.ts',
  'test/lsp/robustness.test.ts',
  'test/cli/new-library.test.ts',
  'test/cli/strange-projects.test.ts',
  'test/cli/package.test.ts',
  'test/unit/edits.test.ts',
  'test/cli/changes.test.ts',
  'test/unit/decide-fitness.test.ts',
  'test/cli/jobs.test.ts',
  'test/cli/memory-limit.test.ts',
];

/** Its first run compiles Ash. */
export const hexSuite: Suite = { name: 'hex', needs: 'product', missing: hexMissing, downloads: true, minutes: 60 };

/** Relative to the repository, with `/`. */
export function filesOf({ name }: Suite): string[] {
  const files = readdirSync(path.join(root, 'test', name), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.test.ts'),
  );
  return files.map((file) => `test/${name}/${file.split(path.sep).join('/')}`).sort();
}
