/** Templates are written for three nodes; this fits their lists of nodes and their drills to the size of a design. */
import { literalNodes, type NodeList } from './deployment/topology';

/** Replaces the sample list `[:shop@a, :shop@b, :shop@c]` in a config template with `count` nodes. */
export function withMembers(text: string, app: string, count: number): string {
  const computed = { setup: [], expression: `for(i <- 1..${count}, do: :"${app}@node#{i}")` };
  return withNamedMembers(text, count > 7 ? computed : literalNodes(sampleNodes(app, count)));
}

export function sampleNodes(app: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${app}@${count > 7 ? `node${index + 1}` : 'abcdefg'[index]}`);
}

export function isSampleList(nodes: readonly string[]): boolean {
  return nodes.join() === sampleNodes(nodes[0]?.split('@')[0] ?? '', nodes.length).join();
}

/** Matches what `withMembers` writes, also after its line has been wrapped. */
const sizedListPattern =
  /^( *)(config .*,)\s+(\w*nodes:)\s+(\[\s*:\w+@a(?:,\s+:\w+@[b-g])*\s*\]|for\(i <- 1\.\.\d+, do: :"\w+@node#\{i\}"\))$/gm;

const sizeOf = (list: string): number => Number(/\.\.(\d+)/.exec(list)?.[1] ?? list.split(',').length);

/** The length of the longest sample list in a configuration; 0 if it has none. */
export function sampleSizeIn(text: string): number {
  return Math.max(0, ...[...text.matchAll(sizedListPattern)].map(({ 4: list = '' }) => sizeOf(list)));
}

/** Replaces each sample list with the real members. */
export function withNamedMembers(text: string, { setup, expression }: NodeList): string {
  return text.replace(sizedListPattern, (_line, outer: string, call: string, key: string) => {
    return [...setup, `${call} ${key} ${expression}`].map((line) => line && outer + line).join('\n');
  });
}

/** Runs a file's drills on `count` nodes, at most five. A drill with `steps` names its nodes, and keeps them. */
export function withDrillNodes(text: string, count: number): string {
  if (count <= 3) return text;
  return text.replace(/^(drill .* do\n)([\s\S]*?^end)$/gm, (drill, head: string, body: string) =>
    /^ {2}(?:steps|nodes|split)\b/m.test(body) ? drill : `${head}  nodes(${Math.min(5, count)})\n\n${body}`,
  );
}
