/** The server's entry point: a process under Node, a worker in a browser. Both use one bundle, so host-specific code is imported lazily. */
declare const process: { readonly versions?: { readonly node?: string } } | undefined;

if (typeof process === 'object' && process.versions?.node) void import('./main.node');
else void import('./main.browser');

export {};
