// Lists the one-line changes of a TypeScript file.
//
// A condition is forced both ways instead of being negated: a test that detects either change also
// detects the negation. Log calls, message text and assertions are not mutated.

import ts from 'typescript-api';

export interface Mutation {
  readonly node: ts.Node;
  /** Source text; empty for a removed statement. */
  readonly replacement: string;
}

const OPERATORS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '&&': '||',
  '||': '&&',
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
  '%': '*',
  '+=': '-=',
  '-=': '+=',
  '||=': '=',
  '&&=': '=',
  '??=': '=',
};
const METHODS = new Map(
  [
    ['every', 'some'],
    ['min', 'max'],
    ['floor', 'ceil'],
    ['find', 'findLast'],
    ['findIndex', 'findLastIndex'],
    ['startsWith', 'endsWith'],
  ].flatMap(([a, b]): [string, string][] => [
    [a, b],
    [b, a],
  ]),
);
const BOOLEAN_OPERATOR = /^([<>]=?|[!=]==|&&|\|\||instanceof|in)$/;
const LOG_OR_ASSERTION = /(^|\.)(log|logger)\??\.(debug|info|warn|error|fatal)$|^(assert|fail)$/;

export function mutationsOf(source: ts.SourceFile): Mutation[] {
  const mutations: Mutation[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || isMessage(node) || isLogOrAssertion(node)) return;
    const replacements = new Set(MUTATORS.flatMap((mutator) => mutator(node)));
    replacements.delete(node.getText());
    for (const replacement of replacements) mutations.push({ node, replacement });
    ts.forEachChild(node, visit);
  };
  ts.forEachChild(source, visit);
  return mutations;
}

const MUTATORS = [condition, operator, method, literal, returnValue, statement];

function operatorOf(node: ts.Node): string {
  return ts.isBinaryExpression(node) ? node.operatorToken.getText() : '';
}

/** Unlike a key or a file name, a message contains spaces. */
function isMessage(node: ts.Node): boolean {
  if (ts.isStringLiteralLike(node)) return node.text.includes(' ');
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map((span) => span.literal)].some(({ text }) =>
      text.includes(' '),
    );
  if (!ts.isBinaryExpression(node) || operatorOf(node) !== '+') return false;
  return isMessage(node.left) || isMessage(node.right);
}

function isLogOrAssertion(node: ts.Node): boolean {
  const call = ts.isExpressionStatement(node) ? node.expression : node;
  return ts.isCallExpression(call) && LOG_OR_ASSERTION.test(call.expression.getText());
}

function condition(node: ts.Node): string[] {
  if (!ts.isExpression(node) || ts.isParenthesizedExpression(node)) return [];
  let outer: ts.Node = node;
  while (ts.isParenthesizedExpression(outer.parent)) outer = outer.parent;
  const { parent } = outer;
  if (operatorOf(parent) === '&&') return ['true'];
  if (operatorOf(parent) === '||') return ['false'];
  if (isNegation(parent)) return [];
  const isTest =
    (ts.isIfStatement(parent) && parent.expression === outer) ||
    (ts.isConditionalExpression(parent) && parent.condition === outer);
  if (ts.isIterationStatement(parent, false) && isBoolean(node)) return ['false'];
  return isTest || isBoolean(node) ? ['true', 'false'] : [];
}

function isNegation(node: ts.Node): boolean {
  return ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken;
}

function isBoolean(node: ts.Node): boolean {
  return isNegation(node) || BOOLEAN_OPERATOR.test(operatorOf(node));
}

function operator(node: ts.Node): string[] {
  if (ts.isPostfixUnaryExpression(node))
    return [node.operand.getText() + (node.operator === ts.SyntaxKind.PlusPlusToken ? '--' : '++')];
  if (!ts.isBinaryExpression(node)) return [];
  if (operatorOf(node) === '??') return [node.right.getText()];
  const other = OPERATORS[operatorOf(node)];
  if (other === undefined) return [];
  const operand = (side: ts.Node): string =>
    ts.isBinaryExpression(side) ? `(${side.getText()})` : side.getText();
  return [`${operand(node.left)} ${other} ${operand(node.right)}`];
}

function method(node: ts.Node): string[] {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return [];
  // Parentheses in the middle of an optional chain would end its short circuit.
  if (ts.isOptionalChain(node) && ts.isOptionalChain(node.parent)) return [];
  const { name } = node.expression;
  const other = METHODS.get(name.text);
  if (other === undefined) return [];
  const [text, start] = [node.getText(), node.getStart()];
  return [text.slice(0, name.getStart() - start) + other + text.slice(name.end - start)];
}

/** Booleans are inverted. The numbers 0 and 1 are where off-by-one errors occur. */
function literal(node: ts.Node): string[] {
  if (node.kind === ts.SyntaxKind.TrueKeyword) return ['false'];
  if (node.kind === ts.SyntaxKind.FalseKeyword) return ['true'];
  if (!ts.isNumericLiteral(node) && !ts.isBigIntLiteral(node)) return [];
  if (ts.isPropertyAssignment(node.parent) && node.parent.name === node) return [];
  const other = { '0': '1', '1': '0', '0n': '1n', '1n': '0n' }[node.text];
  return other === undefined ? [] : [other];
}

/** Only values that the declared return type allows. */
function returnValue(node: ts.Node): string[] {
  if (!ts.isReturnStatement(node.parent)) return [];
  const type = ts.findAncestor(node.parent, ts.isFunctionLike)?.type?.getText() ?? '';
  if (type === 'boolean') return ['true', 'false'];
  return type.endsWith('| undefined') ? ['undefined'] : [];
}

function statement(node: ts.Node): string[] {
  if (ts.isExpressionStatement(node)) {
    // A class without these statements does not compile.
    const isInitializer =
      ts.isBlock(node.parent) && ts.isConstructorDeclaration(node.parent.parent);
    return isInitializer && /^(super\(|this\.\w+ = )/.test(node.getText()) ? [] : [''];
  }
  // Forcing the condition already removes the only statement of a guard.
  if (ts.isIfStatement(node.parent)) return [];
  const isJump = ts.isBreakOrContinueStatement(node) || ts.isThrowStatement(node);
  return isJump || (ts.isReturnStatement(node) && node.expression === undefined) ? [''] : [];
}
