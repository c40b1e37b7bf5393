/** The file names of generated migrations. */

/**
 * Returns the path for a migration such as `create_seats.exs`. Its version is at least `now` and above all existing ones, because `mix
 * ecto.rollback` undoes the highest. An existing migration of that name keeps its path, so generating twice adds no duplicate.
 */
export function migrationPath(folder: string, name: string, paths: Iterable<string>, now: number): string {
  const existing = [...paths].flatMap((path) => {
    const [, version, rest] = path.startsWith(`${folder}/`) ? (/^(\d+)_(.*)$/.exec(path.slice(folder.length + 1)) ?? []) : [];
    return version === undefined ? [] : [{ path, version: BigInt(version), name: rest }];
  });
  const newest = existing.sort((one, other) => Number(other.version - one.version))[0]?.version ?? 0n;
  const version = versionAt(now) > newest ? versionAt(now) : versionAfter(newest);
  return existing.find((one) => one.name === name)?.path ?? `${folder}/${version}_${name}`;
}

function versionAt(time: number): bigint {
  return BigInt(new Date(time).toISOString().replace(/\D/g, '').slice(0, 14));
}

/** Returns the timestamp one second later, or `version + 1` if the version is not a timestamp. */
function versionAfter(version: bigint): bigint {
  const [, ...parts] = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/.exec(String(version)) ?? [];
  const time = Date.parse(`${parts.slice(0, 3).join('-')}T${parts.slice(3).join(':')}Z`);
  const next = Number.isNaN(time) ? 0n : versionAt(time + 1000);
  return next > version && String(next).length === String(version).length ? next : version + 1n;
}
