/** `scripts/bundling/plugins.ts` generates these modules. */
declare module '*.md' {
  const document: import('./prose').Document;
  export default document;
}

declare module '*.md?raw' {
  const text: string;
  export default text;
}
