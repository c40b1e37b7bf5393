/** Runs a bundle from V8 bytecode, which the first run compiles and caches, so that later runs need not compile the bundle. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { debuglog } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { openBytecodeEntry } from './bytecode-cache';

/** Returns a function that runs the bundle, which must not call `import()`. Throws only if the installed files are missing or damaged. */
export function loadBundle(file: string, writesCache = true): () => void {
  const source = readFileSync(file);
  // An empty script would exit with 0, as if the check had passed.
  if (source.length === 0) throw new Error(`${file} is empty`);
  const entry = openBytecodeEntry(source);
  const bytecode = entry?.read();
  const needsBytecode = !bytecode && writesCache && entry?.isWritable();
  const script = needsBytecode ? compileEagerly(file, source) : compile(file, source, bytecode);
  if (needsBytecode) entry?.write(script.createCachedData());
  if (script.cachedDataRejected && writesCache) entry?.remove();
  debuglog('netsplit')(script.cachedDataRejected === false ? 'loaded as bytecode: %s' : 'compiled: %s', file);
  return () => script.runInThisContext()(createRequire(file), file, path.dirname(file));
}

/**
 * Compiles every function now instead of at its first call. Resets the flag afterwards, because bytecode loads only under the flags that it
 * was saved with.
 */
function compileEagerly(file: string, source: Buffer): Script {
  setFlagsFromString('--no-lazy');
  const script = compile(file, source);
  setFlagsFromString('--lazy');
  return script;
}

const compile = (filename: string, source: Buffer, cachedData?: Buffer): Script =>
  new Script(`(function (require, __filename, __dirname) {${source}\n})`, { filename, ...(cachedData && { cachedData }) });
