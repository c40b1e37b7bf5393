/** Runs dist/server.js from cached bytecode. Its arguments are V8's flags, then the server's. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { compileBundle, loadBundle } from '../../cli/src/process/bytecode';
import { openBytecodeEntry } from '../../cli/src/process/bytecode-cache';

const flags = process.argv.splice(2, process.argv.indexOf('--stdio') - 2);
const file = path.resolve('dist/server.js');
const source = readFileSync(file);
const entry = openBytecodeEntry(source, 'lsp');
// Tests kill the server, so it cannot save its bytecode at the exit. Compile all of it now.
if (entry?.isWritable() && !entry.read()) {
  setFlagsFromString('--no-lazy');
  const script = compileBundle(file, source);
  setFlagsFromString('--lazy');
  entry.write(script.createCachedData());
}
loadBundle(file, 'lsp', false)();
// Set the flags only after loading, because V8 rejects bytecode that was cached under other flags.
for (const flag of flags) setFlagsFromString(flag);
