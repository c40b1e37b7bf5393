// npm start [-- PATH…]: runs `netsplit check` on the example project, or on the given paths.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { root } from './root';

const requestedPaths = process.argv.slice(2);
const paths = requestedPaths.length > 0 ? requestedPaths : ['examples/inventory'];
const cli = path.join(root, 'dist/cli.js');
const { status, error } = spawnSync(process.execPath, [cli, 'check', '--format', 'pretty', ...paths], { stdio: 'inherit' });
if (error) throw error;
// The example has deliberate bugs, so its findings do not fail the script.
process.exitCode = requestedPaths.length === 0 && status === 1 ? 0 : (status ?? 2);
