// Takes text and files out of the console: the clipboard and downloads.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from './controls.js';

const DOWNLOAD_START_MS = 60_000;

async function copyText(text: string): Promise<void> {
  if (navigator.clipboard !== undefined) return navigator.clipboard.writeText(text);
  // A page served over plain HTTP has no Clipboard API.
  document.oncopy = (event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  const isCopied = document.execCommand('copy');
  document.oncopy = null;
  if (!isCopied) throw new Error('the browser refused to copy');
}

export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }): VNode {
  const [outcome, setOutcome] = useState('');
  const copy = (): Promise<void> =>
    copyText(text).then(
      () => setOutcome('Copied'),
      () => setOutcome('Copy failed'),
    );
  const reset = (): void => setOutcome('');
  return (
    <Button
      aria-live="polite"
      title="Copy to the clipboard"
      onClick={copy}
      onBlur={reset}
      onMouseLeave={reset}
    >
      {outcome || label}
    </Button>
  );
}

export function Command({ text }: { text: string }): VNode {
  return (
    <div class="command">
      <code>{text}</code>
      <CopyButton text={text} />
    </div>
  );
}

export function download(file: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_START_MS);
}
