/** The files of `lab/agent/lib` by name. `scripts/bundling/plugins.ts` generates this module. */
declare module 'netsplit:agent' {
  const sources: Readonly<Record<string, string>>;
  export default sources;
}
