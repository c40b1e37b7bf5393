/**
 * Identifies the lab's databases on a server, and those still in use.
 * A scratch name ends in a checksum, so a user's database does not match by accident. A run takes an advisory lock before it creates the
 * database, and the server releases the lock when the run dies. This also works between machines that share a server.
 */
import { randomBytes } from 'node:crypto';
import { digest } from '../../nodes/directories';

const checksum = (id: string) => digest('scratch database', id).slice(0, 8);

export function newScratchName(): string {
  // 15 hex digits are 60 bits, so the id also fits the positive bigint that serves as the advisory lock's key.
  const id = randomBytes(8).toString('hex').slice(1);
  return `netsplit_${id}_${checksum(id)}`;
}

export function isScratchName(name: string): boolean {
  const [, id, sum] = /^netsplit_([0-9a-f]{15})_([0-9a-f]{8})$/.exec(name) ?? [];
  return id !== undefined && sum === checksum(id);
}

export function lockStatement(name: string): string {
  return `SELECT pg_advisory_lock(${BigInt(`0x${name.split('_')[1]}`)})::text`;
}

/** The databases that the user owns and whose lock nobody holds. Filter the result with `isScratchName`. */
export const abandonedDatabasesQuery = `
  SELECT datname::text FROM pg_database
  WHERE datname LIKE 'netsplit%' AND pg_has_role(datdba, 'USAGE') AND split_part(datname, '_', 2) NOT IN (
    SELECT lpad(to_hex(classid::bigint), 7, '0') || lpad(to_hex(objid::bigint), 8, '0') FROM pg_locks WHERE locktype = 'advisory')`;

/**
 * Returns a forced and a plain DROP, to try in that order: some PostgreSQL versions do not let an ordinary user terminate an autovacuum
 * worker.
 */
export function dropStatements(name: string): readonly [string, string] {
  if (!isScratchName(name)) throw new Error(`${name} is not a scratch database.`);
  return [`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`, `DROP DATABASE IF EXISTS ${name}`];
}
