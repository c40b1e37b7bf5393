/** Lists a fault that several files share once, as `netsplit check` does. */
import { groupBy } from '../../../core/elixir/facts';
import { mergeAcrossFiles, sharedFaultOf } from '../../../core/lint/causes';
import type { ShownFile } from '../document/hide-baseline';

export const hasSharedFault = ({ result, inBaseline = [] }: ShownFile): boolean =>
  [...result.findings, ...inBaseline].some(({ sharedFault }) => sharedFault !== undefined);

/** Returns each file with the findings that remain in it. A baseline entry for a shared fault covers all its files. */
export function mergeSharedFaults(files: readonly ShownFile[]): ReadonlyMap<ShownFile, ShownFile> {
  const merged = [...groupBy(files, ({ settings }) => settings.root ?? '').values()].flatMap((ofProject) => {
    const known = new Set(ofProject.flatMap(({ inBaseline = [] }) => inBaseline.flatMap((finding) => sharedFaultOf(finding) ?? [])));
    const unknown = ofProject.map((file) => ({
      file,
      path: file.settings.path,
      findings: file.result.findings.filter((finding) => !known.has(sharedFaultOf(finding) ?? '')),
    }));
    return mergeAcrossFiles(unknown.sort((a, b) => (a.path < b.path ? -1 : 1)));
  });
  return new Map(merged.map(({ file, findings }) => [file, { ...file, result: { ...file.result, findings } }]));
}
