import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  childText,
  escapeXml,
  isXmlText,
  parseXml,
  XmlError,
} from '../../../../../src/service/objectstore/s3/xml.js';

describe('the XML reader', () => {
  it('reads elements and text, and drops everything else', () => {
    const root = parseXml(
      '\ufeff<?xml version="1.0"?><!DOCTYPE x><!-- c --><s3:R xmlns:s3="http://x" a="1>2"><Key> a &lt;&amp;&#65;&#x1F600;&unknown; </Key><E/><K><![CDATA[<raw>&amp;]]></K></s3:R>\n',
    );
    expect(root.name).toBe('R');
    expect(childText(root, 'Key')).toBe(' a <&A😀&unknown; ');
    expect(childText(root, 'E')).toBe('');
    expect(childText(root, 'K')).toBe('<raw>&amp;');
    expect(childText(root, 'Absent')).toBeUndefined();
  });

  it.each([
    '',
    'text',
    '<a>',
    '<a',
    '<a></b>',
    '<a/><b/>',
    '<a></a>text',
    '</a>',
    '<>',
    '<a><!-- </a>',
    '<a><b></a></b>',
    '<a>'.repeat(40),
  ])('refuses %j', (source) => {
    expect(() => parseXml(source)).toThrow(XmlError);
  });

  it('refuses every document that ends early', () => {
    const whole = '<?xml version="1.0"?><R><Contents><Key a="x">k&amp;</Key></Contents><T>false</T></R>';
    for (let length = 0; length < whole.length; length++)
      expect(() => parseXml(whole.slice(0, length))).toThrow(XmlError);
  });

  it('reads back any text that it escaped', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }).filter(isXmlText), (text) => {
        expect(childText(parseXml(`<R><K>${escapeXml(text)}</K></R>`), 'K')).toBe(text);
      }),
    );
  });

  it.each(['"a-1"', '""', '"', '"""', '"a&b"', '"a"b"', '"a"\n', 'a"b"'])(
    'reads back the quotes of %j in both spellings',
    (text) => {
      const escaped = escapeXml(text);
      expect(escaped).not.toMatch(/["\n]/);
      for (const each of [escaped, escaped.replaceAll('&#34;', '&quot;'), escaped.replace('&#34;', '&quot;')])
        expect(parseXml(`<K>${each}</K>`).text).toBe(text);
    },
  );

  it('detects text that XML cannot carry', () => {
    for (const text of ['\0', 'a\u0001', '\u001f', '\ufffe', '\uffff']) expect(isXmlText(text)).toBe(false);
    for (const text of ['', 'a\t\n\r', '\u007f', 'é🪦', '\ufffd']) expect(isXmlText(text)).toBe(true);
  });
});
