/** Renders Helm charts to Kubernetes resources, like `helm template`, once per values file. */
import { directoryOf } from '../../text/paths';
import { lineAt, type Place, type Range } from '../../text/positions';
import {
  type DocumentNode,
  type Documents,
  documentsOf,
  maxYamlLength,
  mergeDocuments,
  nodeAtPath,
  parseDocuments,
  withValue,
} from './documents';
import { definitionsIn, type OutputPiece, parseTemplate, render } from './go-template';
import { valuesFilesOf } from './helm-values';
import { hasRelevantKind, podTemplateOf, resourcesIn } from './kubernetes';
import { unknownMark } from './values';
import type { ResourceBundle, TextsByPath } from './workload';

/** Returns the directory of each Helm chart, with a trailing `/`. A chart at the root gives an empty string. */
export const chartsIn = (files: TextsByPath): readonly string[] =>
  [...files.keys()].filter((path) => /(?:^|\/)Chart\.yaml$/.test(path)).map((path) => path.slice(0, -'Chart.yaml'.length));

const renderedChartCache = new Map<string, readonly ResourceBundle[]>();

export function helmBundles(files: TextsByPath, chart: string): readonly ResourceBundle[] {
  const environments = valuesFilesOf(files, chart, chartsIn(files));
  const own = new Map(
    [...files].filter(([path, text]) => (path.startsWith(chart) || environments.has(path)) && text.length <= maxYamlLength),
  );
  // Cache by file contents: the project is rebuilt after every edit, and building this key is cheaper than rendering.
  const key = JSON.stringify([chart, ...own]);
  const bundles = renderedChartCache.get(key) ?? renderChart(own, chart, environments);
  if (renderedChartCache.size >= 100) renderedChartCache.clear();
  renderedChartCache.set(key, bundles);
  return bundles;
}

/** `envs/prod/eu/values.yaml` is a layer on `envs/prod/values.yaml`, if that exists. */
const layerBelow = (path: string): string => `${directoryOf(directoryOf(path))}/values.yaml`;

function renderChart(files: TextsByPath, chart: string, environments: ReadonlyMap<string, string>): readonly ResourceBundle[] {
  const rootOf = (path: string): DocumentNode | undefined => documentsOf(path, files.get(path) ?? '').roots[0];
  const description = rootOf(`${chart}Chart.yaml`);
  if (!description) return [];
  const templates = [...files]
    .filter(([path]) => path.startsWith(`${chart}templates/`))
    .map(([path, text]) => ({ path, nodes: parseTemplate(path, text) }));
  const definitions = new Map(templates.flatMap(({ nodes }) => definitionsIn(nodes)));
  const defaults = rootOf(`${chart}values.yaml`);
  const layered = (path: string): DocumentNode | undefined => {
    const [values, parent] = [rootOf(path), layerBelow(path)];
    return values && mergeDocuments((environments.has(parent) && layered(parent)) || defaults, values, false);
  };
  const overrides = [...environments].flatMap(([path, name]) => {
    const [values, parent] = [rootOf(path), environments.get(layerBelow(path))];
    // The same region of two environments is two clusters.
    const environment = parent && [...environments.values()].filter((other) => other === name).length > 1 ? `${parent}/${name}` : name;
    return values && !nodeAtPath(values, 'apiVersion') ? [{ environment, values: layered(path) }] : [];
  });
  const brokenValues = [`${chart}values.yaml`, ...environments.keys()].filter((path) => documentsOf(path, files.get(path) ?? '').error);
  const hasProduction = overrides.some(({ environment }) => environment.includes('prod'));
  return [...(hasProduction ? [] : [{ environment: 'prod', values: defaults }]), ...overrides].map(
    ({ environment, values }): ResourceBundle => {
      const unknown: DocumentNode = { place: description.place, outer: description.outer, scalar: unknownMark };
      // Double the mark, so that conditions treat the name as an ordinary non-empty string. A single mark would make them unknown.
      const named: DocumentNode = { ...unknown, scalar: unknownMark.repeat(2) };
      const context: readonly (readonly [string, DocumentNode | undefined])[] = [
        ['Values', values],
        ['Chart.Name', nodeAtPath(description, 'name')],
        ['Chart.Version', nodeAtPath(description, 'version')],
        ['Chart.AppVersion', nodeAtPath(description, 'appVersion')],
        ...['Release.Name', 'Release.Namespace', 'Release.Service'].map((key) => [key, named] as const),
        ...['Capabilities', 'Files', 'Template'].map((key) => [key, unknown] as const),
      ];
      const root = context.reduce<DocumentNode>(
        (data, [key, value]) => (value ? withValue(data, key.split('.'), value) : data),
        description,
      );
      const resources: DocumentNode[] = [];
      const unparsed = new Map(brokenValues.map((path) => [path, files.get(path) ?? '']));
      let gap: Place | undefined;
      for (const { path, nodes } of templates) {
        if (!/\.ya?ml$/.test(path) || directoryOf(path).endsWith('/tests')) continue;
        const { pieces, gaps } = render(nodes, root, definitions);
        const { roots, error, unknownLine } = parseRenderedOutput(
          pieces.filter(({ text }) => text !== ''),
          path,
        );
        const text = files.get(path) ?? '';
        if (error && hasRelevantKind(text)) unparsed.set(path, text);
        resources.push(...roots.flatMap(resourcesIn));
        if (roots.some(podTemplateOf) || /kind: *ConfigMap/.test(text)) gap ??= gaps[0] ?? unknownLine;
      }
      return {
        environment,
        resources,
        unparsed,
        isChart: true,
        ...(gap && { unread: { reason: 'a template or a value at install time may set it', place: gap } }),
      };
    },
  );
}

function parseRenderedOutput(pieces: readonly OutputPiece[], path: string): Documents & { readonly unknownLine?: Place } {
  let length = 0;
  const starts = pieces.map(({ text }) => (length += text.length) - text.length);
  if (length > maxYamlLength) return { roots: [] };
  const locate = ({ start, end }: Range): Place => {
    const index = lineAt(starts, start);
    const piece = pieces[index];
    if (!piece?.isVerbatim) return piece?.place ?? { path, range: { start: 0, end: 0 } };
    const shift = piece.place.range.start - (starts[index] ?? 0);
    return { path: piece.place.path, range: { start: start + shift, end: Math.min(end + shift, piece.place.range.end) } };
  };
  let unknownLine: Place | undefined;
  const text = pieces
    .map((piece) => piece.text)
    .join('')
    .replace(/^[ \t]*\uE000+[ \t]*$/gm, (line: string, start: number) => {
      unknownLine ??= locate({ start: start + line.indexOf(unknownMark), end: start + line.length });
      return ' '.repeat(line.length);
    });
  return { ...parseDocuments(text, locate), ...(unknownLine && { unknownLine }) };
}
