/**
 * Gives unchanged modules the same MD5 in both builds, because a closure runs on another node only if its module's MD5 matches. `Logger`
 * and `__DIR__` embed the build directory, which differs in the lab but not between real releases. An old module that differs only in that
 * path gets the new module's constants and keeps its own line numbers.
 */
import { readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beamOf, type Chunks, chunksOf, constantsOf } from '../beam';
import { modulesIn } from '../mirror';
import { stripTreePrefix } from '../paths';
import type { Project } from '../project';

const codeChunks = ['AtU8', 'Code', 'ImpT', 'ExpT'];
/**
 * The chunks copied from the new module into the old one: the constants, plus the closure table and attributes (`vsn`), which depend on the
 * MD5.
 */
const chunksFromNewModule = ['StrT', 'LitT', 'FunT', 'Attr'];

/** Patches the old build in place. Relies on the two mirror paths differing only in one directory name of fixed length. */
export function equalizeModuleChecksums(oldMirror: string, { layout, build }: Project): void {
  const [oldName = '', newName = ''] = [oldMirror, layout.mirror].map((mirror) => path.basename(path.dirname(mirror)));
  const textOf = (chunks: Chunks) =>
    Buffer.concat([...codeChunks.flatMap((name) => chunks.get(name) ?? []), constantsOf(chunks)]).toString('latin1');
  for (const present of modulesIn(build).filter((file) => file.endsWith('.beam'))) {
    const former = oldMirror + stripTreePrefix(layout.mirror, present);
    const stat = statSync(former, { throwIfNoEntry: false });
    const old = stat && readChunks(former);
    if (!old || !constantsOf(old).includes(oldName)) continue;
    const now = readChunks(present);
    if (textOf(old).replaceAll(oldName, newName) !== textOf(now)) continue;
    writeFileSync(former, beamOf(new Map([...old, ...[...now].filter(([name]) => chunksFromNewModule.includes(name))])));
    utimesSync(former, stat.atime, stat.mtime);
  }
}

/** Returns no chunks for a compressed `.beam` file, which therefore is not compared. */
function readChunks(file: string): Chunks {
  const beam = readFileSync(file);
  return beam.toString('latin1', 0, 4) === 'FOR1' ? chunksOf(beam) : new Map();
}
