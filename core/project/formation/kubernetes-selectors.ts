/** Label selectors and other helpers shared by the Kubernetes checks. */
import type { Place } from '../../text/positions';
import { type DocumentNode, entriesAt, isTemplated, nodeAtPath, textAt } from '../platforms/documents';
import { literalOf } from '../platforms/values';
import type { DiscoveryDialer } from './node';

export type Selector = readonly (readonly [key: string, value: string])[];

/** Whether the labels satisfy a non-empty selector. Returns undefined if that depends on a template value. */
export function selectorMatches(selector: Selector, labels: DocumentNode | undefined): boolean | undefined {
  const results = selector.map(([key, wanted]) => {
    const value = textAt(labels, key);
    return value === wanted || (isTemplated(`${key}${wanted}${value}`) ? undefined : false);
  });
  return results.includes(false) ? false : results.includes(undefined) ? undefined : selector.length > 0;
}

export const selectorOf = (data: DocumentNode | undefined): Selector => entriesAt(data).map(([key, value]) => [key, textAt(value) ?? '']);

export const resourceNamePlace = (resource: DocumentNode): Place => (nodeAtPath(resource, 'metadata', 'name') ?? resource).place;

export const lookupMode = ({ option, site }: DiscoveryDialer): string | undefined =>
  literalOf(option('kubernetes_ip_lookup_mode') ?? [site.isOpen ? { label: '' } : 'endpoints']);
