// The packages that scripts/page-tools has installed below build/, and the browser.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const SOURCE = fileURLToPath(new URL('../../..', import.meta.url));

export function tool(name) {
  const tools = join(SOURCE, 'build/page-tools');
  if (!existsSync(join(tools, 'installed'))) throw new Error('The tools of the page are missing: run scripts/page-tools');
  return createRequire(join(tools, 'package.json'))(name);
}

export function chromiumProgram() {
  const found = process.env.CHROMIUM ?? process.env.PATH.split(delimiter).map((folder) => join(folder, 'chromium')).find(existsSync);
  if (!found) throw new Error('There is no chromium on PATH: run scripts/install-deps, or name a program in CHROMIUM');
  return found;
}
