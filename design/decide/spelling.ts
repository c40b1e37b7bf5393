/** Answers as people write them: any letter case, `yes` and `no`, product names, numbers with separators. */

/** Lowercases the text and removes spaces, hyphens and underscores, for comparison. */
export function normalizeWord(text: string): string {
  return text
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\s_-]+/g, '');
}

/** Returns the id that the text matches, ignoring case and separators and accepting synonyms. */
export function matchId(text: unknown, ids: readonly string[]): string | undefined {
  if (typeof text !== 'string') return undefined;
  const word = normalizeWord(text).replace(/^:/, '');
  return ids.find((id) => normalizeWord(id) === word) ?? ids.find((id) => synonyms.get(id)?.includes(word));
}

/** Alternative names for choice ids, in the form that `normalizeWord` returns. */
const synonyms: ReadonlyMap<string, readonly string[]> = new Map([
  ['postgres', ['postgresql', 'pg', 'psql']],
  ['mysql', ['mariadb', 'sqlserver', 'mssql']],
  ['store', ['dynamodb', 'cassandra', 'mongodb', 's3']],
  ['redis', ['valkey']],
  ['etcd', ['consul']],
  ['etcd-consul', ['etcd', 'consul']],
  ['kafka', ['rabbitmq', 'nats']],
  ['one-data-centre', ['onedatacenter']],
]);

/** Whether a value is missing or only white space, which counts as unanswered. */
export function isBlank(value: unknown): boolean {
  return value === null || value === undefined || (typeof value === 'string' && value.trim() === '');
}

export function booleanIn(value: unknown): boolean | undefined {
  if (typeof value !== 'string') return typeof value === 'boolean' ? value : undefined;
  if (/^(?:true|yes|y|on)$/.test(normalizeWord(value))) return true;
  return /^(?:false|no|n|off)$/.test(normalizeWord(value)) ? false : undefined;
}

/** Whether the value is a string such as `1.200`, which means 1200 in German and 1.2 in English. */
export function isAmbiguousNumber(value: unknown): value is string {
  return typeof value === 'string' && /^[1-9]\d{0,2}\.\d{3}$/.test(value.trim());
}

/**
 * Parses a number. Commas, apostrophes and spaces are accepted only as thousands separators, so `1,5` is rejected rather than read as 15.
 */
export function numberIn(value: unknown): number | undefined {
  if (typeof value !== 'string') return typeof value === 'number' ? value : undefined;
  const text = value.trim();
  const isNumber = /^\+?(?:\d+(?:_\d+)*|[1-9]\d{0,2}(?:[,'\u2019\s]\d{3})+)(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text);
  return isNumber ? Number(text.replace(/[_,'\u2019\s]/g, '')) : undefined;
}

/** The items of a list, which may be written as one string: `postgres, redis`. */
export function itemsIn(value: unknown, ids: readonly string[]): readonly unknown[] {
  return [value]
    .flat()
    .flatMap((item) => (typeof item === 'string' ? item.split(/[,;+&]|\band\b/i) : [item]))
    .flatMap((item) => (typeof item === 'string' && matchId(item, ids) === undefined ? item.trim().split(/\s+/) : [item]))
    .filter((item) => !isBlank(item));
}
