/** Templates are written for three nodes; this fits their lists of nodes and their drills to the size of a design. */

const sampleNodeListPattern = /^( *)(config .*,) (\w+: )\[:(\w+)@a, :\4@b, :\4@c\]$/gm;

/** Replaces the sample list `[:shop@a, :shop@b, :shop@c]` in a config template with `count` nodes. */
export function withMembers(text: string, count: number): string {
  return text.replace(sampleNodeListPattern, (_line, outer: string, call: string, key: string, app: string) => {
    const names = [...'abcdefg'].slice(0, count).map((host) => `:${app}@${host}`);
    const nodes = count > 7 ? `for(i <- 1..${count}, do: :"${app}@node#{i}")` : `[${names.join(', ')}]`;
    return `${outer}${call} ${key}${nodes}`;
  });
}

/** Runs a file's drills on `count` nodes, at most five. A drill with `steps` names its nodes, and keeps them. */
export function withDrillNodes(text: string, count: number): string {
  if (count <= 3) return text;
  return text.replace(/^(drill .* do\n)([\s\S]*?^end)$/gm, (drill, head: string, body: string) =>
    /^ {2}(?:steps|nodes|split)\b/m.test(body) ? drill : `${head}  nodes(${Math.min(5, count)})\n\n${body}`,
  );
}
