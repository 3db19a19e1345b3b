/** Prints zod schemas as Python's TypedDict, which mypy checks and which costs nothing at a program's start. */
import * as z from 'zod';

const keywords = new Set(['from', 'except', 'in', 'is', 'as', 'with', 'class', 'global', 'pass', 'for', 'if', 'try']);

const capital = (word: string): string => word.replace(/(?:^|\W)(\w)/g, (_, first: string) => first.toUpperCase());

/** @param exported `portSchema` becomes `Port`. An object without a name gets that of its place */
export const pythonTypes = (file: string, exported: Readonly<Record<string, unknown>>): string => {
  const names = new Map(
    Object.entries(exported).flatMap(([name, schema]) =>
      schema instanceof z.ZodType ? [[schema as z.core.$ZodType, capital(name.replace(/Schema$/, ''))] as const] : [],
    ),
  );
  const printed = new Map<z.core.$ZodType, { readonly name: string; readonly text: string }>();

  const typeOf = (schema: z.core.$ZodType, place: string): string => {
    if (!(schema instanceof z.ZodObject) && !names.has(schema)) return expression(schema, place);
    const name = printed.get(schema)?.name ?? names.get(schema) ?? place;
    if (!printed.has(schema)) {
      const text =
        schema instanceof z.ZodObject ? dictionary(schema, name) : `${name} = ${expression(schema, `${name}Entry`)}`;
      printed.set(schema, { name, text });
    }
    return name;
  };

  const dictionary = ({ shape }: z.ZodObject, name: string): string => {
    const fields = Object.entries(shape as Record<string, z.core.$ZodType>).map(([key, each]) => {
      const type = typeOf(each, `${name}${capital(key)}`);
      return [key, each._zod.optin === 'optional' ? `NotRequired[${type}]` : type] as const;
    });
    return fields.some(([key]) => keywords.has(key) || /\W/.test(key))
      ? `${name} = TypedDict(\n    "${name}",\n    {\n${fields.map(([key, type]) => `        "${key}": ${type},\n`).join('')}    },\n)`
      : `class ${name}(TypedDict):\n${fields.map(([key, type]) => `    ${key}: ${type}`).join('\n') || '    pass'}`;
  };

  const expression = (schema: z.core.$ZodType, place: string): string => {
    const { def } = (schema as z.core.$ZodTypes)._zod;
    const each = (all: readonly z.core.$ZodType[]) => all.map((one, at) => typeOf(one, `${place}${at + 1}`));
    switch (def.type) {
      case 'string':
        return 'str';
      case 'number':
        return (schema as z.ZodNumber).format?.includes('int') ? 'int' : 'float';
      case 'boolean':
        return 'bool';
      case 'null':
        return 'None';
      case 'unknown':
        return 'Any';
      case 'enum':
        return literal(Object.values(def.entries));
      case 'literal':
        return literal(def.values);
      case 'array':
        return `list[${typeOf(def.element, place)}]`;
      case 'tuple':
        return `tuple[${each(def.items).join(', ')}]`;
      case 'record':
        return `dict[str, ${typeOf(def.valueType, place)}]`;
      case 'union':
        return each(def.options).join(' | ');
      case 'nullable':
        return `${typeOf(def.innerType, place)} | None`;
      case 'optional':
      case 'default':
      case 'catch':
      case 'readonly':
        return typeOf(def.innerType, place);
      default:
        throw new Error(`${place} in src/contracts/${file}.ts is a ${def.type}, which has no Python type.`);
    }
  };

  for (const schema of names.keys()) typeOf(schema, '');
  const body = [...printed.values()].map(({ text }) => text).join('\n\n\n');
  const imports = ['Any', 'Literal', 'NotRequired', 'TypedDict'].filter((name) =>
    new RegExp(`\\b${name}\\b`).test(body),
  );
  return `"""Generated from src/contracts/${file}.ts, which explains each field."""\n\nfrom typing import ${imports.join(', ')}\n\n\n${body}\n`;
};

const literal = (values: readonly unknown[]): string =>
  `Literal[${values.map((value) => (typeof value === 'boolean' ? capital(String(value)) : JSON.stringify(value))).join(', ')}]`;
