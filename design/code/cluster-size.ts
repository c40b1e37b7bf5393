/** Templates are written for three nodes; this fits their lists of nodes and their tests to the size of a design. */

const sampleNodeListPattern = /^( *)(config .*,) (\w+: )\[:(\w+)@a, :\4@b, :\4@c\]$/gm;

/** Replaces the sample list `[:shop@a, :shop@b, :shop@c]` in a config template with `count` nodes. */
export function withMembers(text: string, count: number): string {
  return text.replace(sampleNodeListPattern, (_line, outer: string, call: string, key: string, app: string) => {
    const names = [...'abcdefg'].slice(0, count).map((host) => `:${app}@${host}`);
    const nodes = count > 7 ? `for(i <- 1..${count}, do: :"${app}@node#{i}")` : `[${names.join(', ')}]`;
    return `${outer}${call} ${key}${nodes}`;
  });
}

/** Adapts a partition test or its description to `count` nodes, clamped to between three (the fewest with a majority side) and five. */
export function withTestNodes(text: string, count: number): string {
  const size = Math.max(3, Math.min(5, count));
  const minority = Math.floor((size - 1) / 2);
  return text
    .replace('@names [:n2, :n3, :n4]', `@names [${Array.from({ length: size }, (_, index) => `:n${index + 2}`).join(', ')}]`)
    .replace('@minority 1', `@minority ${minority}`)
    .replace('three real nodes', `${['three', 'four', 'five'][size - 3]} real nodes`)
    .replace('cut 2 | 1', `cut ${size - minority} | ${minority}`);
}
