/** `scripts/bundling/plugins.ts` generates this module. */
declare module 'netsplit:rule-pages' {
  /** Unpacks each `Page` of `docs/rules`, by the id of its rule. */
  export default function unpack(): Readonly<Record<string, unknown>>;
}
