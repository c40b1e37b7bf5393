/** Runs dist/server.js from cached bytecode. Its arguments are V8's flags, then the server's. */
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { loadBundle } from '../../cli/src/process/bytecode';

const flags = process.argv.splice(2, process.argv.indexOf('--stdio') - 2);
loadBundle(path.resolve('dist/server.js'))();
// Set the flags only after loading, because V8 rejects bytecode that was cached under other flags.
for (const flag of flags) setFlagsFromString(flag);
