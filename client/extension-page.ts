// Builds the extension's Details page. VS Code loads images there only over HTTPS, not from the VSIX or from `data:` URLs.

const markdownImagePattern = /^!\[([^\]]*)\]\(\.\.\/docs\/images\/([^)]+)\)\n\n/gm;

/** `images` is the URL at which the files of `docs/images` are served. Without one the pictures would be broken, and are left out. */
export function extensionPage(markdown: string, images: string | undefined): string {
  const text = markdown.replaceAll('\r\n', '\n');
  if (!images) return text.replace(markdownImagePattern, '');
  if (!images.startsWith('https://') || !URL.canParse(images))
    throw new Error(`NETSPLIT_IMAGES_URL must be the https:// URL of docs/images; got ${images}.`);
  return text.replace(markdownImagePattern, (_, alt, name) => `![${alt}](${new URL(name, images.replace(/\/?$/, '/'))})\n\n`);
}
