/** The JSON of each `Page` in `docs/rules`, by the id of its rule. `scripts/bundling/plugins.ts` generates this module. */
declare module 'netsplit:rule-pages' {
  const pages: Readonly<Record<string, string>>;
  export default pages;
}
