// Compiles all mutants of a file into one module (mutant schemata). The global function
// `$mutant(id)` of worker.ts selects the active mutant and records coverage.

import { transformSync } from 'esbuild';
import ts from 'typescript-api';
import { mutationsOf } from './mutations.js';

export interface Mutant {
  readonly id: number;
  readonly file: string;
  readonly line: number;
  readonly lastLine: number;
  readonly original: string;
  readonly replacement: string;
}

/** Returns the JavaScript of the file and its mutants, which are numbered from `firstId`. */
export function instrument(
  { file, text }: { file: string; text: string },
  firstId: number,
): { code: string; mutants: Mutant[] } {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const lineAt = (offset: number): number => source.getLineAndCharacterOfPosition(offset).line + 1;
  const byNode = new Map<ts.Node, Mutant[]>();
  const mutants = mutationsOf(source).map(({ node, replacement }, index): Mutant => {
    const lines = { line: lineAt(node.getStart()), lastLine: lineAt(node.end) };
    const mutant = { id: firstId + index, file, ...lines, original: node.getText(), replacement };
    byNode.set(node, [...(byNode.get(node) ?? []), mutant]);
    return mutant;
  });
  const print = (node: ts.Node): string => {
    let [code, offset] = ['', node.getStart()];
    ts.forEachChild(node, (child) => {
      code += text.slice(offset, child.getStart()) + print(child);
      offset = child.end;
    });
    return (byNode.get(node) ?? []).reduce(withSwitch, code + text.slice(offset, node.end));
  };
  const tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } };
  const options = { loader: 'ts', target: 'node20', sourcefile: file, tsconfigRaw } as const;
  return { code: transformSync(print(source), options).code, mutants };
}

function withSwitch(code: string, { id, replacement }: Mutant): string {
  if (replacement === '') return `{ if (!$mutant(${id})) ${code} }`;
  return `($mutant(${id}) ? (${replacement}) : (${code}))`;
}
