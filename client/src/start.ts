// One file for the extension host and for the pages, so that the extension carries the wizard once. Only the host has `module`.

if (typeof module === 'object')
  Object.assign(module.exports, {
    activate: async (context: import('vscode').ExtensionContext): Promise<void> => (await import('./main')).activate(context),
    deactivate: async (): Promise<void> => (await import('./main')).deactivate(),
  });
else void import('../webview/main');

// Without this, esbuild takes the file for CommonJS and gives it a `module` of its own.
export {};
