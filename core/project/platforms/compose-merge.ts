/** Merges the definitions of a Compose service, as `docker compose -f base -f override` does. */
import { type DocumentNode, entriesAt, itemsAt, mergeDocuments, nodeAtPath, textAt, withValue } from './documents';

/** An anonymous volume has only a target. A `:` inside `${…}` separates nothing. */
function mountTargetOf(volume: DocumentNode): string | undefined {
  const [first, second] = textAt(volume)?.split(/:(?![^{]{0,500}\})/) ?? [];
  return (textAt(volume, 'target') ?? second ?? first)?.replace(/(?<=.)\/$/, '');
}

/** Compose appends to these lists. Others, such as `command`, are replaced. */
const appendedKeys = new Set(['ports', 'expose', 'dns', 'dns_search', 'env_file', 'extra_hosts', 'links', 'profiles', 'tmpfs']);

const isBlank = ({ scalar, entries, items }: DocumentNode): boolean => scalar === undefined && !entries && !items;

const listOf = (value: DocumentNode): readonly DocumentNode[] => value.items ?? [value];

/** Converts the short form of `build`, `networks` or `depends_on` to a mapping. */
function longFormOf(key: string, value: DocumentNode): DocumentNode {
  const { place, outer } = value;
  if (key === 'build' && !value.entries) return withValue(undefined, ['context'], value);
  if ((key !== 'networks' && key !== 'depends_on') || !value.items) return value;
  return { place, outer, entries: new Map(value.items.map((item) => [textAt(item) ?? '', { place: item.place, outer: item.outer }])) };
}

function mergeSetting(key: string, base: DocumentNode, over: DocumentNode): DocumentNode {
  const { place, outer } = over;
  if (key === 'volumes') {
    const targets = new Set(itemsAt(over).map(mountTargetOf));
    return { place, outer, items: [...itemsAt(base).filter((each) => !targets.has(mountTargetOf(each))), ...itemsAt(over)] };
  }
  if (appendedKeys.has(key) && !base.entries && !over.entries) return { place, outer, items: [...listOf(base), ...listOf(over)] };
  return mergeDocuments(longFormOf(key, base), longFormOf(key, over), false);
}

/** Read `environment` from each definition, not from the result: one may be a list and the other a mapping. */
export function mergeServices(base: DocumentNode, over: DocumentNode): DocumentNode {
  const entries = new Map(base.entries);
  for (const [key, value] of entriesAt(over)) {
    const before = nodeAtPath(base, key);
    if (value.mergeTag === '!reset') entries.delete(key);
    else if (!before || value.mergeTag) entries.set(key, value);
    else if (!isBlank(value)) entries.set(key, mergeSetting(key, before, value));
    else if (key === 'command' || key === 'entrypoint') entries.delete(key);
  }
  return { ...base, entries, keys: new Map([...(base.keys ?? []), ...(over.keys ?? [])]) };
}
