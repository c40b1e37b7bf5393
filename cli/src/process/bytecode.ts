/** A bundle with V8's bytecode beside it, which the build writes: a run then neither parses nor compiles JavaScript. */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { debuglog } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

/** Runs a CommonJS bundle, which must not call `import()`. Without bytecode that fits this Node and this source, it is compiled as usual. */
export function runBundle(file: string): void {
  const source = readFileSync(file);
  const script = compile(file, source, readBytecode(file, source));
  debuglog('netsplit')(script.cachedDataRejected === false ? 'loaded as bytecode: %s' : 'compiled: %s', file);
  script.runInThisContext()(createRequire(file), file, path.dirname(file));
}

/** Returns the file that it wrote. */
export function writeBytecode(file: string): string {
  const source = readFileSync(file);
  // V8 compiles a function at its first call. It accepts bytecode only under the flags that were set when that was saved.
  setFlagsFromString('--no-lazy');
  const script = compile(file, source);
  setFlagsFromString('--lazy');
  writeFileSync(bytecodeFileOf(file), Buffer.concat([sealOf(source), script.createCachedData()]));
  return bytecodeFileOf(file);
}

function readBytecode(file: string, source: Buffer): Buffer | undefined {
  try {
    const [bytes, seal] = [readFileSync(bytecodeFileOf(file)), sealOf(source)];
    return seal.equals(bytes.subarray(0, seal.length)) ? bytes.subarray(seal.length) : undefined;
  } catch {
    return undefined;
  }
}

const compile = (filename: string, source: Buffer, cachedData?: Buffer): Script =>
  new Script(`(function (require, __filename, __dirname) {${source}\n})`, { filename, ...(cachedData && { cachedData }) });

export const bytecodeFileOf = (file: string): string => file.replace(/\.js$/, '.bytecode');

/** V8 itself compares only its own version and the length of the source. */
const sealOf = (source: Buffer): Buffer =>
  createHash('sha256').update(`${process.version} ${process.platform} ${process.arch}`).update(source).digest();
