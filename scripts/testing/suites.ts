// The folders below test/ that hold tests, and what each needs.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import * as editor from '../../test/e2e/host/machine';
import { elixirMissing } from '../../test/support/machine/elixir';
import { neovimMissing } from '../../test/support/machine/neovim';
import { platformToolsMissing } from '../../test/support/machine/platform-tools';
import { hexMissing, labMissing, postgresMissing } from '../../test/support/machine/postgres';
import { raMissing } from '../../test/support/ra';
import { root } from '../root';

export interface Suite {
  readonly name: string;
  /** The build that the suite needs: the bundles in dist/, or also the packaged extension. */
  readonly needs?: 'product' | 'extension';
  /** Returns why the suite cannot run on this machine, or undefined if it can. `npm test` runs only suites without this function. */
  readonly missing?: () => string | undefined;
  /** Whether the suite needs the network. */
  readonly downloads?: boolean;
  /** Whether most of the suite's CPU time goes to Erlang nodes. */
  readonly startsNodes?: boolean;
  /** The timeout per file. Defaults to 10. */
  readonly minutes?: number;
}

export const suites: readonly Suite[] = [
  { name: 'unit' },
  { name: 'lsp', needs: 'product' },
  { name: 'cli', needs: 'product' },
  { name: 'releases', needs: 'product' },
  { name: 'acceptance', needs: 'product' },
  { name: 'e2e', needs: 'extension', missing: editor.missing, downloads: 'DISPLAY' in process.env, minutes: 30 },
  { name: 'lab', needs: 'product', missing: labMissing, startsNodes: true, minutes: 20 },
  { name: 'generated', needs: 'product', missing: raMissing, startsNodes: true, minutes: 30 },
  { name: 'elixir', needs: 'product', missing: elixirMissing, startsNodes: true },
  { name: 'install', missing: () => undefined, downloads: true },
  { name: 'action', needs: 'product', missing: elixirMissing, downloads: true, startsNodes: true },
  { name: 'page', needs: 'product', missing: editor.chromiumMissing },
  { name: 'sql', missing: postgresMissing, startsNodes: true },
  { name: 'platforms', missing: platformToolsMissing },
  { name: 'editors', needs: 'product', missing: neovimMissing },
];

/** Files that need only Node, but take too long for `npm test`. The longest are first, so that no core waits for one at the end. */
export const longFiles: readonly string[] = [
  'test/unit/core/rules/growth.test.ts',
  'test/unit/core/rules/half-typed.test.ts',
  'test/unit/design/decide/decide.test.ts',
  'test/cli/generated-code.test.ts',
  'test/unit/host/cache/cache.test.ts',
  'test/cli/mcp.test.ts',
  'test/unit/core/rules/rewrites.test.ts',
  'test/cli/cache.test.ts',
  'test/cli/cache-commands.test.ts',
  'test/cli/mcp-cache.test.ts',
  'test/releases/releases.test.ts',
  'test/lsp/robustness.test.ts',
  'test/cli/new-library.test.ts',
  'test/cli/strange-projects.test.ts',
  'test/cli/package.test.ts',
  'test/unit/core/analysis/incremental.test.ts',
  'test/cli/changes.test.ts',
  'test/lsp/workspace.test.ts',
  'test/unit/design/code/code.test.ts',
  'test/cli/commands.test.ts',
  'test/cli/quality.test.ts',
  'test/lsp/workspace-cache.test.ts',
  'test/lsp/light-bulb.test.ts',
  'test/cli/bytecode.test.ts',
  'test/unit/repository/regular-expressions.test.ts',
  'test/unit/lab/drill/picture/headlines.test.ts',
  'test/unit/core/lab/advice.test.ts',
  'test/cli/progress.test.ts',
  'test/unit/design/decide/fitness.test.ts',
  'test/unit/design/code/project.test.ts',
  'test/cli/deployment.test.ts',
  'test/cli/requirements-advice.test.ts',
  'test/unit/design/code/snippet-needs.test.ts',
  'test/unit/snippets/snippets.test.ts',
  'test/unit/syntaxes/grammars.test.ts',
  'test/unit/core/rules/quorum/spellings.test.ts',
  'test/unit/lab/oracles/drill/oracles.test.ts',
  'test/unit/lab/oracles/race/crashes.test.ts',
  'test/unit/support/harness.test.ts',
  'test/unit/design/code/pairs.test.ts',
  'test/unit/design/decide/cap-choice.test.ts',
  'test/unit/design/simulate/simulate.test.ts',
  'test/unit/scripts/testing/results.test.ts',
  'test/unit/core/elixir/read.test.ts',
  'test/unit/core/rules/race/spellings.test.ts',
  'test/cli/jobs.test.ts',
  'test/cli/memory-limit.test.ts',
];

/** The timeout is long because the first run compiles Ash, and one file runs every generated drill. */
export const hexSuite: Suite = { name: 'hex', needs: 'product', missing: hexMissing, downloads: true, minutes: 120 };

/** Returns the suite's test files, relative to the repository and with forward slashes. */
export function filesOf({ name }: Suite): string[] {
  const files = readdirSync(path.join(root, 'test', name), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.test.ts'),
  );
  return files.map((file) => `test/${name}/${file.split(path.sep).join('/')}`).sort();
}
