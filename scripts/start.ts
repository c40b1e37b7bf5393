// npm start [-- PATH…]: runs `netsplit check` on a few files of the examples, or on the given paths.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { root } from './root';

const exampleFiles = [
  ...['leader', 'node_monitor', 'stocktake'].map((name) => `examples/inventory/lib/inventory/${name}.ex`),
  'examples/rooms/lib/rooms/room.ex',
];

const nextSteps = `
These files are from examples with planted bugs. docs/second-node.md fixes the one in examples/rooms. Next:
  npm start -- examples/inventory    checks a whole example
  npm start -- path/to/your/project  checks your project, without compiling or changing it`;

const requestedPaths = process.argv.slice(2);
const paths = requestedPaths.length > 0 ? requestedPaths : exampleFiles;
const cli = path.join(root, 'dist/cli.js');
const { status, error } = spawnSync(process.execPath, [cli, 'check', '--format', 'pretty', ...paths], { stdio: 'inherit' });
if (error) throw error;
// The example has deliberate bugs, so its findings do not fail the script.
if (requestedPaths.length === 0 && status === 1) console.log(nextSteps);
else process.exitCode = status ?? 2;
