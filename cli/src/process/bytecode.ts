/**
 * Runs a bundle from cached V8 bytecode. The first run of a command saves the functions that it has called, which load several times faster
 * than all of them. V8 compiles any other function at its first call.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { debuglog } from 'node:util';
import { Script } from 'node:vm';
import { openBytecodeEntry } from './bytecode-cache';

/** Returns a function that runs the bundle, which must not call `import()`. Throws only if the installed files are missing or damaged. */
export function loadBundle(file: string, command: string, writesCache: boolean): () => void {
  const source = readFileSync(file);
  // An empty script would exit with 0, as if the check had passed.
  if (source.length === 0) throw new Error(`${file} is empty`);
  const entry = openBytecodeEntry(source, command);
  const script = compileBundle(file, source, entry?.read());
  const isCached = script.cachedDataRejected === false;
  // A run that ends with an error may have called few of the command's functions.
  if (writesCache && !isCached)
    process.once('exit', (status) => status !== 2 && entry?.isWritable() && entry.write(script.createCachedData()));
  debuglog('netsplit')(isCached ? 'loaded as bytecode: %s' : 'compiled: %s', file);
  return () => script.runInThisContext()(createRequire(file), file, path.dirname(file));
}

export const compileBundle = (filename: string, source: Buffer, cachedData?: Buffer): Script =>
  new Script(`(function (require, __filename, __dirname) {${source}\n})`, { filename, ...(cachedData && { cachedData }) });
