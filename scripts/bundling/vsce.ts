// Installs vsce on first use, from the lock file in scripts/packager. It has more files than all other packages together.
import { execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { root } from '../root';

interface Vsce {
  createVSIX(options: { cwd: string; packagePath: string; dependencies: boolean; allowMissingRepository: boolean }): Promise<void>;
}

export function loadVsce(): Vsce {
  const source = path.join(root, 'scripts/packager');
  const lock = readFileSync(path.join(source, 'package-lock.json'));
  const key = createHash('sha256').update(lock).digest('hex').slice(0, 8);
  const folder = path.join(root, `node_modules/.cache/netsplit/vsce-${key}`);
  // npm writes this file last, so an interrupted installation is repeated.
  if (!existsSync(path.join(folder, 'node_modules/.package-lock.json'))) {
    console.log('Installing vsce, which packages the extension.');
    cpSync(source, folder, { recursive: true });
    execSync('npm ci --prefix . --include=dev --ignore-scripts --no-audit --no-fund', { cwd: folder, stdio: 'inherit' });
  }
  return createRequire(path.join(folder, 'package.json'))('@vscode/vsce');
}
